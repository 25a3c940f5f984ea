<script setup lang="ts">
import { computed } from 'vue';
import type { BoardFrame } from '../../site/figures/board.ts';
import { keepNumberWithWord } from '../../site/words.ts';
import RunPlayer from '../RunPlayer.vue';
import VoteTable from './VoteTable.vue';

/** A run that the checker has found, on the board of Ann and Bo. */
const { board, autoplay = false } = defineProps<{ board: readonly BoardFrame[]; autoplay?: boolean }>();

/** Every frame has the rows of the last one, so that the board keeps its height. */
const frames = computed(() =>
  board.map((frame, index) => ({
    ...frame,
    caption: `${index + 1}. ${frame.caption} ${frame.remark ?? ''}`.trim(),
    rows: (board.at(-1)?.rows ?? []).map(
      ({ label, hue }) =>
        frame.rows.find((row) => row.label === label) ?? { label, hue, votes: frame.cards.map(() => '') },
    ),
  })),
);
</script>

<template>
  <div class="board-run">
    <RunPlayer v-slot="{ frame }" :frames :opening="autoplay ? 0 : frames.length - 1" :autoplay :pace="2500">
      <VoteTable v-slot="{ card }" :cards="frame.cards" :rows="frame.rows" :caption="frame.caption">
        <div class="note"><span :class="{ 'wide-only': frame.cards.length > 3 }">{{ keepNumberWithWord(card.note) }}</span></div>
      </VoteTable>
    </RunPlayer>
    <details class="run-log">
      <summary>All steps</summary>
      <ol>
        <li v-for="({ caption, remark }, index) in board" :key="index"><span class="text">{{ caption }}</span> <b v-if="remark">{{ remark }}</b></li>
      </ol>
    </details>
  </div>
</template>

<style scoped>
.note {
  min-height: 1.4em;
  color: var(--soft);
  font-size: max(12px, 0.85em);
}

/* The note takes two lines here, and the board must keep its height. */
@container (max-width: 400px) {
  .note:not(:has(.wide-only)) {
    min-height: 2.8em;
  }
}

.run-log {
  font-size: 14px;
}

.run-log summary {
  margin: 0;
  color: var(--soft);
  cursor: pointer;
}
</style>
