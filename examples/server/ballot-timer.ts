const MIN_TIMEOUT_MS = 400;
const MAX_DOUBLINGS = 6;

/** Starts a ballot if a client retries a command while the log stands still. A mistake here costs only progress. */
export class BallotTimer {
  private readonly requestsSinceProgress = new Set<string>();
  private ballotsSinceProgress = 0;
  private timer: NodeJS.Timeout | undefined;

  /** A first request is no sign of trouble, because it may arrive after its command has been applied. */
  onRequest(command: string, startBallot: () => void): void {
    const isRetry = this.requestsSinceProgress.has(command);
    this.requestsSinceProgress.add(command);
    if (!isRetry || this.timer) return;
    // Doubling lets a slow ballot finish, and chance keeps two servers from preempting each other forever.
    const timeoutMs = MIN_TIMEOUT_MS * 2 ** Math.min(this.ballotsSinceProgress, MAX_DOUBLINGS);
    this.timer = setTimeout(startBallot, timeoutMs * (1 + Math.random()));
  }

  /** This server or another one has started a ballot, which needs time to finish. */
  onBallot(): void {
    this.ballotsSinceProgress += 1;
    this.stop();
  }

  onProgress(): void {
    this.requestsSinceProgress.clear();
    this.ballotsSinceProgress = 0;
    this.stop();
  }

  private stop(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
  }
}
