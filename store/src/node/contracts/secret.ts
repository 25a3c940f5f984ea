/** Neither JSON nor a file of variables runs a shell, so a shell's expression in place of a secret is easy to guess. */
export const isUnexpanded = (secret: string | false): boolean => secret !== false && /\$[({]/.test(secret);

export const EXPANDED_SECRET = {
  error: 'expected the secret itself, but this text has "$(" or "${", which no shell has expanded',
};
