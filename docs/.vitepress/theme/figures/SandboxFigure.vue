<script setup lang="ts">
import { computed, nextTick, onBeforeUnmount, ref, shallowRef, watch } from 'vue';
import type { Answer } from '../../site/answer.ts';
import { RULES, type RuleName } from '../../site/figures/picture.ts';
import { type Move, sandbox } from '../../site/figures/sandbox.ts';
import { PEOPLE } from '../../site/frame.ts';
import { digits, steps } from '../../site/words.ts';
import { type Asking, ask } from '../ask.ts';
import VerdictBar from '../VerdictBar.vue';
import BoardRun from './BoardRun.vue';
import MessageMark from './MessageMark.vue';
import RuleSwitch from './RuleSwitch.vue';
import { toggled } from './toggled.ts';
import VoteTable from './VoteTable.vue';

const DESKS = ['p1', 'p2'] as const;
const moves = ref<Move[]>([]);
const without = ref<RuleName[]>([]);
const shown = computed(() => sandbox([...DESKS.map((start) => ({ start })), ...moves.value], without.value));

const asking = shallowRef<Asking>();
/** The checker's answer for the present switches, or the reason why there is none. */
const found = shallowRef<Answer | string>();
const board = computed(() => (typeof found.value === 'object' ? found.value.broken?.board : undefined));
const verdict = computed(() => {
  if (asking.value) return 'The checker tries every order of the messages…';
  if (typeof found.value !== 'object') return found.value;
  const { report, broken } = found.value;
  if (broken)
    return `Without the rule “${RULES[without.value[0] as RuleName]}”, the checker’s shortest run has ${steps(broken.steps.length)}.`;
  if (report.verdict !== 'holds') return `The checker has no verdict: it was stopped by ${report.stopped}.`;
  return `The checker cannot sell the seat twice in any of the ${digits(report.distinctStates)} states with one try each and one crash.`;
});

function forgetAnswer() {
  asking.value?.forget();
  asking.value = found.value = undefined;
}

/** The checker removes one rule at a time. */
function askChecker() {
  const [mutant] = without.value;
  const configuration = { acceptors: 3, proposers: 2, ballots: 1, crashes: 1 };
  forgetAnswer();
  asking.value = ask(
    { system: 'paxos', configuration, properties: ['agreement'], ...(mutant && { mutant }) },
    (reply) => {
      if ('progress' in reply) return;
      asking.value = undefined;
      found.value = 'found' in reply ? reply.found : reply.wrong;
    },
  );
}
watch(without, forgetAnswer);
onBeforeUnmount(forgetAnswer);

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
    <BoardRun v-if="board" :board autoplay />
    <VoteTable v-else v-slot="{ card }" :cards="shown.cards" :rows="shown.rows">
      <div class="note">{{ card.note }}</div>
      <button type="button" class="pill" @click="moves.push({ toggle: card.id })">{{ card.note === 'down' ? 'Restart' : 'Crash' }}</button>
    </VoteTable>
    <div v-if="!board" class="transit">
      <b>In flight</b>
      <div v-for="({ id }, at) in shown.cards" :key="id" role="group" :aria-label="`Messages of server ${at + 1}`" tabindex="-1">
        <button v-for="({ key, type, text, tryName, value, desk }, place) in shown.transit.filter(({ server }) => server === id)" :key="place"
          type="button" :class="`of-${desk}`" @click="deliver(key, $event)">
          <MessageMark :type :text="`${tryName}: ${text}`" :value />
        </button>
      </div>
    </div>
    <VerdictBar v-if="!board" :bar="shown.bar" role="status" />
    <div v-if="!board" class="actions">
      <button v-for="start in DESKS" :key="start" type="button" class="pill" @click="moves.push({ start })">{{ PEOPLE[start] }} retries</button>
      <button type="button" class="pill" :aria-disabled="moves.length === 0" @click="moves.pop()">Undo</button>
      <button type="button" class="pill" :aria-disabled="moves.length === 0" @click="moves = []">Reset</button>
    </div>
    <RuleSwitch v-for="(text, rule) in RULES" :key="rule" :model-value="!without.includes(rule)" @update:model-value="without = toggled(without, rule)">{{ text }}</RuleSwitch>
    <div class="actions">
      <button type="button" class="pill main" @click="board ? forgetAnswer() : askChecker()">{{ board ? 'Back to your own run' : 'Let the checker try' }}</button>
    </div>
    <p class="answer" role="status">{{ verdict }}</p>
  </section>
</template>

<style scoped>
.note {
  height: 1.6em;
  color: var(--soft);
}

.answer {
  min-height: 1.5em;
  margin: 8px 0 0;
  font-size: 15px;
  line-height: 1.5;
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
