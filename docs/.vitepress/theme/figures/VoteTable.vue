<script setup lang="ts" generic="Card extends ServerCard">
import type { ServerCard, VoteRow } from '../../site/figures/picture.ts';
import { hueOfValue } from '../../site/frame.ts';
import { keepNumberWithWord } from '../../site/words.ts';

/** A column for each server, a row for each ballot, and a band around each majority. */
defineProps<{
  cards: readonly Card[];
  rows: readonly VoteRow[];
  /** The servers that this text names are highlighted. */
  caption?: string;
}>();
</script>

<template>
  <div class="vote-table" role="table" aria-label="Votes by try and server">
    <div role="row">
      <div role="cell" class="label" />
      <div v-for="(card, at) in cards" :key="card.id" role="columnheader" :class="['server', card.hue, { down: card.note === 'down' }]">
        <b :class="{ named: caption?.toLowerCase().includes(`server ${at + 1}`) }"><span :class="{ 'wide-only': cards.length > 3 }">Server </span>{{ at + 1 }}</b>
        <slot :card><small>{{ card.note }}</small></slot>
      </div>
    </div>
    <div v-for="{ label, hue, votes, chosen } in rows" :key="label" role="row">
      <div role="rowheader" :class="['label', hue]">{{ keepNumberWithWord(label) }}<span v-if="chosen" class="visually-hidden">, chosen</span></div>
      <div v-for="(vote, at) in votes" :key="at" role="cell" :class="['server', hueOfValue(vote), { down: cards[at]?.note === 'down' }]">
        <div :class="['vote', { band: chosen && vote, first: !votes[at - 1], last: !votes[at + 1], empty: !vote }]">
          <span v-if="vote" :class="{ value: vote !== '?' }">{{ vote }}</span>
          <span v-else-if="cards[at]?.closedRows?.includes(label)" class="closed" role="img" aria-label="closed by a promise">✕</span>
        </div>
      </div>
    </div>
  </div>
</template>

<style scoped>
.vote-table {
  font-size: clamp(12px, 2.3cqi, 17px);
  line-height: 1.4;
}

[role="row"] {
  display: flex;
}

.label {
  flex: none;
  align-self: center;
  width: 12%;
  color: var(--hue-ink);
  font-size: 0.92em;
  font-weight: 700;
  line-height: 1.15;
}

.server {
  flex: 1;
  min-width: 0;
  margin: 0 0.6cqi;
  padding: 0 3px 5px;
  border: solid var(--line);
  border-width: 0 1px;
  text-align: center;
}

.server.down {
  border-style: dashed;
  background: var(--sheet);
}

[role="columnheader"] {
  padding-top: 6px;
  border-top: 3px solid var(--hue-line);
  border-radius: 4px 4px 0 0;
}

[role="row"]:last-child .server {
  border-bottom-width: 1px;
  border-radius: 0 0 4px 4px;
}

b {
  white-space: nowrap;
}

.named {
  padding: 1px 6px;
  border-radius: 3px;
  background: var(--ink);
  color: var(--paper);
}

small {
  display: block;
  min-height: 1.4em;
  color: var(--soft);
  font-size: max(12px, 0.85em);
}

.vote {
  --reach: calc(-0.6cqi - 4.5px);
  position: relative;
  z-index: 0;
  display: grid;
  place-items: center;
  height: 40px;
  font-size: max(14px, 1em);
}

.vote::before {
  position: absolute;
  z-index: -1;
  inset: 0;
  content: "";
}

.empty::before {
  inset: 5px;
  border: 1.5px dashed var(--line);
  border-radius: 3px;
}

.closed {
  color: var(--soft);
}

.band::before {
  inset: 0 var(--reach);
  border: solid var(--hue-line);
  border-width: 2px 0;
  background: var(--hue-wash);
}

.band.first::before {
  left: 0;
  border-left-width: 2px;
}

.band.last::before {
  right: 0;
  border-right-width: 2px;
}
</style>
