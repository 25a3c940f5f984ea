<script setup lang="ts">
import { computed, useTemplateRef, watch } from 'vue';
import type { Broken } from '../site/story.ts';
import { sizeOf, y } from '../site/wires.ts';
import { sentence } from '../site/words.ts';
import RunDiagram from './RunDiagram.vue';
import RunPlayer from './RunPlayer.vue';
import ValueText from './ValueText.vue';

/** A run that the checker found: its diagram, with notes on the decisive steps. */
const { story } = defineProps<{ story: Broken }>();

const frames = computed(() =>
  story.bars.map((bar, at) => ({
    bar,
    name: story.notes.some(({ number }) => number === at + 1) ? `${at + 1}` : '',
    caption: story.steps[at] ? `${at + 1}. ${sentence(story.steps[at].text)}` : 'The initial state.',
  })),
);
const player = useTemplateRef<{ go: (to: number) => void }>('player');
const select = (number: number) => player.value?.go(number - 1);
// The last step shows what the verdict is about. The player must have the new frames before it can go there.
watch(
  () => story,
  () => select(frames.value.length),
  { flush: 'post' },
);
</script>

<template>
  <div class="run-story">
    <RunPlayer ref="player" :frames :opening="frames.length - 1" :pace="2500">
      <template #common="{ at }">
        <div class="annotated" :style="{ '--height': `${sizeOf(story).height}px` }">
          <RunDiagram :story :at="at + 1" @select="select" />
          <div :class="['notes', { aligned: story.lanes.length < 7 }]">
            <div v-for="({ number, text }, place) in story.notes" :key="number" :style="{ '--room': `${y(number) - y(story.notes[place - 1]?.number ?? -1)}px` }">
              <button type="button" :class="{ now: number === at + 1 }" @click="select(number)">
                <b>{{ number }}</b><span><ValueText :text mark="mention" /></span>
              </button>
            </div>
          </div>
        </div>
      </template>
    </RunPlayer>
    <p class="legend">{{ story.legend }}</p>
    <details class="run-log">
      <summary>All steps</summary>
      <ol>
        <li v-for="step in story.steps" :key="step.number">
          <span class="text">{{ step.text }}</span>
          <span v-for="line in step.changed" :key="line" class="change">{{ line }}</span>
        </li>
      </ol>
      <p class="facts">{{ story.facts }}</p>
    </details>
  </div>
</template>

<style scoped>
.annotated {
  display: flex;
  flex-wrap: wrap;
  gap: 4px 12px;
}

.notes {
  display: flex;
  flex: 1 1 100%;
  flex-direction: column;
}

.notes button {
  display: flex;
  gap: 8px;
  width: 100%;
  margin-top: 4px;
  padding: 6px 8px;
  border-radius: 4px;
  background: var(--sheet);
  font-size: 13.5px;
  line-height: 1.35;
  text-align: left;
}

.notes button.now {
  background: var(--vp-c-brand-soft);
}

/* Each note ends at the row of its step, as far as there is room. */
@container (min-width: 560px) {
  .aligned {
    flex-basis: 170px;
    max-height: max(var(--height), 340px);
  }

  .aligned > div {
    display: flex;
    flex: 0 1 var(--room);
    align-items: end;
  }
}

.run-story :deep(.caption) {
  margin-bottom: 0;
  font-size: 15px;
}

.run-story .legend {
  margin: 0 0 6px;
  color: var(--soft);
  font-size: 13px;
  line-height: 1.5;
}

.run-log {
  font-size: 14px;
}

.run-log summary {
  margin: 0;
  color: var(--soft);
  cursor: pointer;
}

.run-log ol {
  padding-left: 2em;
  list-style: decimal;
}

.change {
  display: block;
  color: var(--soft);
  font-family: var(--vp-font-family-mono);
  font-size: 12px;
}

.facts {
  font-weight: 600;
}
</style>
