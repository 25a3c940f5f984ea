<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef } from 'vue';
import { data } from '../../site/figures/front.data.ts';
import { type Letter, RULES, type RuleName } from '../../site/figures/picture.ts';
import RunPlayer from '../RunPlayer.vue';
import MessageMark from './MessageMark.vue';
import PersonMark from './PersonMark.vue';
import RuleSwitch from './RuleSwitch.vue';
import VoteTable from './VoteTable.vue';

/** The sale of the last seat. Each switch has a story, whose last two scenes are without its rule and with it. */
const { opensSoldTwice = false } = defineProps<{
  /** Opens with the scene in which the seat is sold twice, instead of the first scene. */
  opensSoldTwice?: boolean;
}>();

const story = ref<RuleName>('own-value');
const scenes = computed(() => data[story.value]);
const player = useTemplateRef<{ at: number; go: (to: number) => void }>('player');
const soldTwice = computed(() => scenes.value.length - 2);
const opening = opensSoldTwice ? soldTwice.value : 0;
const isOn = (rule: RuleName) => rule !== story.value || (player.value?.at ?? opening) !== soldTwice.value;

async function flip(rule: RuleName, on: boolean) {
  story.value = rule;
  await nextTick();
  player.value?.go(scenes.value.length - (on ? 1 : 2));
}

const NOT_STARTED = { label: 'Bo’s try', hue: 'of-p2', votes: ['', '', ''] };

/** A point on the line from the desk (0) to the server (1). */
function point({ desk, server }: Letter, part: number) {
  const column = Number(server.slice(1));
  const [from, to] = [(desk === 'p1' ? 13 : 79) + 2 * column, ((column - 0.5) * 100) / 3];
  return { x: `${(from + (to - from) * part).toFixed(1)}%`, y: `${Math.round(100 * part)}%` };
}
function wire(letter: Letter) {
  const [from, to] = [point(letter, 0), point(letter, letter.isLost ? 0.4 : 1)];
  return { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
}
/** A letter rests on its way, so a still shows it too. */
function flight(letter: Letter) {
  const from = point(letter, letter.isRequest ? 0 : 1);
  const rest = point(letter, letter.isLost ? 0.42 : letter.server === 'a2' ? 0.74 : 0.46);
  return { left: rest.x, top: rest.y, '--x': from.x, '--y': from.y };
}
</script>

<template>
  <section class="figure" aria-label="Three servers sell the last seat">
    <RunPlayer ref="player" v-slot="{ frame }" :frames="scenes" :opening :still="-2" autoplay>
      <div class="people"><PersonMark name="Ann" /><span /><PersonMark name="Bo" /></div>
      <div :key="frame.caption" class="way" aria-hidden="true">
        <svg>
          <line v-for="letter in frame.letters" :key="letter.server" :class="[letter.type, `of-${letter.desk}`, { faint: letter.isLost }]" v-bind="wire(letter)" />
        </svg>
        <div v-for="letter in frame.letters" :key="letter.server" :class="['letter', `of-${letter.desk}`]" :style="flight(letter)">
          <span v-if="letter.isLost" class="lost">✕ lost</span>
          <MessageMark v-else :type="letter.type" :text="`${letter.isRequest ? '↓' : '↑'} ${letter.text}`" :value="letter.value" />
        </div>
      </div>
      <VoteTable :cards="frame.cards" :rows="[...frame.rows, NOT_STARTED].slice(0, 2)" :caption="frame.caption" />
    </RunPlayer>
    <div class="switches">
      <RuleSwitch v-for="(text, rule) in RULES" :key="rule" :model-value="isOn(rule)" @update:model-value="flip(rule, $event)">{{ text }}</RuleSwitch>
    </div>
  </section>
</template>

<style scoped>
.people {
  display: grid;
  grid-template-columns: repeat(3, 1fr);
  margin-left: 12%;
}

.way {
  position: relative;
  height: clamp(104px, 17cqi, 160px);
  margin: 6px 0 3px 12%;
  font-size: clamp(12px, 2.1cqi, 16px);
}

.way svg {
  width: 100%;
  height: 100%;
}

line {
  stroke: var(--hue-line);
  stroke-width: 1.75;
}

line.prepare {
  stroke-dasharray: 5 5;
}

line.accept {
  stroke-width: 3;
}

.faint {
  opacity: 0.45;
}

.letter {
  position: absolute;
  white-space: nowrap;
  transform: translate(-50%, -50%);
}

.lost {
  padding: 0 4px;
  background: var(--paper);
  color: var(--soft);
}

@media screen and (prefers-reduced-motion: no-preference) {
  .letter {
    animation: fly 1.2s ease-out;
  }
}

@keyframes fly {
  from {
    top: var(--y);
    left: var(--x);
  }
}
</style>
