<script setup lang="ts" generic="F extends Frame">
import { computed, onBeforeUnmount, onMounted, ref, useTemplateRef, watch } from 'vue';
import { type Frame, readingTime } from '../site/frame.ts';
import ValueText from './ValueText.vue';
import VerdictBar from './VerdictBar.vue';

/** The player of every run: a picture, the bar, a caption, the keys. */
const {
  frames,
  opening = 0,
  still = -1,
  autoplay = false,
  pace,
} = defineProps<{
  frames: readonly F[];
  /** The index of the frame that is shown first. Playing still starts with the first frame of the run. */
  opening?: number;
  /** The frame for print and for pages without scripts. */
  still?: number;
  /** Starts when it comes into view, unless the reader prefers reduced motion. */
  autoplay?: boolean;
  /** Milliseconds a frame; by default the time to read its caption. */
  pace?: number;
}>();
/** The slot `common` is for a picture that serves as its own still. */
defineSlots<{
  default?(props: { frame: F; at: number }): unknown;
  common?(props: { at: number }): unknown;
}>();

const at = ref(opening);
/** Whether the player still shows the frame that it opened with. */
let isAtOpening = true;
const isPlaying = ref(false);
const last = computed(() => frames.length - 1);
const frame = computed(() => frames[Math.min(at.value, last.value)] as F);
const views = computed(() => ({ live: frame.value, still: frames.at(still) as F }));

function go(to: number) {
  isPlaying.value = false;
  isAtOpening = false;
  at.value = Math.max(0, Math.min(to, last.value));
}
function advance() {
  const rewinds = at.value === last.value || (isAtOpening && opening > 0);
  isAtOpening = false;
  at.value = rewinds ? 0 : at.value + 1;
  // A question waits for the reader's guess.
  isPlaying.value = at.value < last.value && !frame.value.isQuestion;
}
watch([isPlaying, at], (_now, _before, onCleanup) => {
  if (!isPlaying.value) return;
  const timer = setTimeout(advance, pace ?? readingTime(frame.value.caption));
  onCleanup(() => clearTimeout(timer));
});

const root = useTemplateRef<HTMLElement>('root');
onMounted(() => {
  if (!autoplay || matchMedia('(prefers-reduced-motion: reduce)').matches) return;
  const observer = new IntersectionObserver(
    (entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      observer.disconnect();
      isPlaying.value ||= isAtOpening;
    },
    { threshold: 0.25 },
  );
  observer.observe(root.value as HTMLElement);
  onBeforeUnmount(() => observer.disconnect());
});
defineExpose({ at, go });
</script>

<template>
  <div ref="root" class="player">
    <slot name="common" :at />
    <div v-for="(shown, view) in views" :key="view" :class="view">
      <slot :frame="shown" :at="frames.indexOf(shown)" />
      <VerdictBar :bar="shown.bar" />
      <div class="caption" :aria-live="isPlaying ? 'off' : 'polite'" aria-atomic="true">
        <ValueText :text="shown.caption" mark="mention" />
        <span class="visually-hidden">{{ ` ${shown.bar.fact}. ${shown.bar.knowledge}` }}</span>
      </div>
    </div>
    <div class="keys">
      <button type="button" class="pill main" :aria-label="isPlaying ? 'Pause' : 'Play'" @click="isPlaying ? (isPlaying = false) : advance()">
        <svg viewBox="0 0 18 18" aria-hidden="true"><path :d="isPlaying ? 'M4 3h4v12H4zM10 3h4v12h-4z' : 'M5 2.5v13L16 9z'" /></svg>
      </button>
      <div class="strip">
        <span v-for="(each, place) in frames" :key="place" :class="[each.bar.tone, { seen: place <= at, now: place === at }]" aria-hidden="true">
          <small>{{ each.name }}</small>
        </span>
        <input type="range" min="0" :max="last" :value="at" aria-label="Step of the run" :aria-valuetext="`${at + 1} of ${frames.length}`"
          :style="{ '--frames': frames.length }" @input="go(Number(($event.target as HTMLInputElement).value))">
      </div>
      <button type="button" class="pill" aria-label="Back" :aria-disabled="at === 0" @click="go(at - 1)">
        <svg viewBox="0 0 18 18" aria-hidden="true"><path d="M11 2l1.5 1.5L7 9l5.5 5.5L11 16L4 9z" /></svg>
      </button>
      <button type="button" class="pill" aria-label="Next" :aria-disabled="at === last" @click="go(at + 1)">
        <svg viewBox="0 0 18 18" aria-hidden="true"><path d="M7 2L5.5 3.5L11 9l-5.5 5.5L7 16l7-7z" /></svg>
      </button>
    </div>
  </div>
</template>

<style scoped>
.player {
  display: flex;
  flex-direction: column;
}

.live {
  display: contents;
}

.keys {
  display: flex;
  gap: 6px;
  margin: 10px 0;
}

.pill {
  display: grid;
  place-items: center;
  padding: 0;
}

.pill svg {
  width: 16px;
  fill: currentColor;
}

.strip {
  position: relative;
  display: flex;
  flex: 1;
  gap: 2px;
  min-width: 0;
  margin: 0 6px;
}

.strip span {
  display: flex;
  flex: 1;
  justify-content: center;
  min-width: 0;
  margin-top: 10px;
  border-top: 5px solid var(--line);
  color: var(--soft);
}

/* On a long run, a label is wider than its frame. */
.strip span:first-child {
  justify-content: safe center;
}

.strip small {
  padding-top: 3px;
  font-size: 13.5px;
  font-weight: 600;
  white-space: nowrap;
}

.strip .seen {
  border-color: var(--ink);
}

.strip .seen.broken {
  border-color: var(--broken);
}

.strip .now {
  color: var(--ink);
}

/* An invisible slider covers the strip. Its thumb is one frame wide, so a click hits the frame under it. */
input {
  position: absolute;
  inset: 0;
  width: 100%;
  height: 100%;
  margin: 0;
  background: none;
  appearance: none;
  cursor: pointer;
}

input::-webkit-slider-thumb {
  width: calc(100% / var(--frames));
  height: 44px;
  opacity: 0;
  appearance: none;
}

input::-moz-range-thumb {
  width: calc(100% / var(--frames));
  opacity: 0;
}

@container (max-width: 560px) {
  .strip span:not(.now) small {
    display: none;
  }
}
</style>
