<script setup lang="ts">
import { computed, nextTick, ref } from 'vue';
import { RULES, type RuleName } from '../../site/figures/picture.ts';
import { type Move, sandbox } from '../../site/figures/sandbox.ts';
import { PEOPLE } from '../../site/frame.ts';
import VerdictBar from '../VerdictBar.vue';
import MessageMark from './MessageMark.vue';
import RuleSwitch from './RuleSwitch.vue';
import { toggled } from './toggled.ts';
import VoteTable from './VoteTable.vue';

const DESKS = ['p1', 'p2'] as const;
const moves = ref<Move[]>([]);
const without = ref<RuleName[]>([]);
const shown = computed(() => sandbox([...DESKS.map((start) => ({ start })), ...moves.value], without.value));

/** If the button disappears with its message, its column keeps the focus. */
async function deliver(key: string, event: Event) {
  const button = event.currentTarget as HTMLElement;
  const column = button.parentElement;
  moves.value.push({ deliver: key });
  await nextTick();
  if (!button.isConnected) column?.focus({ preventScroll: true });
}
</script>

<template>
  <section class="figure" aria-label="Sandbox">
    <VoteTable v-slot="{ card }" :cards="shown.cards" :rows="shown.rows">
      <div class="note">{{ card.note }}</div>
      <button type="button" class="pill" @click="moves.push({ toggle: card.id })">{{ card.note === 'down' ? 'Restart' : 'Crash' }}</button>
    </VoteTable>
    <div class="transit">
      <b>In flight</b>
      <div v-for="({ id }, at) in shown.cards" :key="id" role="group" :aria-label="`Messages of server ${at + 1}`" tabindex="-1">
        <button v-for="({ key, type, text, ballot, value, desk }, place) in shown.transit.filter(({ server }) => server === id)" :key="place"
          type="button" :class="`of-${desk}`" @click="deliver(key, $event)">
          <MessageMark :type :text="`${ballot}: ${text}`" :value />
        </button>
      </div>
    </div>
    <VerdictBar :bar="shown.bar" role="status" />
    <div class="actions">
      <button v-for="start in DESKS" :key="start" type="button" class="pill" @click="moves.push({ start })">{{ PEOPLE[start] }} retries</button>
      <button type="button" class="pill" :aria-disabled="moves.length === 0" @click="moves.pop()">Undo</button>
      <button type="button" class="pill" :aria-disabled="moves.length === 0" @click="moves = []">Reset</button>
    </div>
    <RuleSwitch v-for="(text, rule) in RULES" :key="rule" :model-value="!without.includes(rule)" @update:model-value="without = toggled(without, rule)">{{ text }}</RuleSwitch>
  </section>
</template>

<style scoped>
.note {
  height: 1.6em;
  color: var(--soft);
}

.transit {
  display: grid;
  grid-template-columns: 12% repeat(3, minmax(0, 1fr));
  min-height: 126px;
  padding-top: 6px;
  font-size: clamp(12px, 2.1cqi, 15px);
}

.transit > b {
  padding-top: 10px;
  color: var(--soft);
  line-height: 1.2;
}

.transit button {
  display: block;
  width: 100%;
  min-height: 40px;
  padding: 2px;
  font-size: inherit;
}

.transit .message {
  white-space: normal;
  padding-inline: 0.3em;
}
</style>
