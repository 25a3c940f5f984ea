<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, reactive, shallowRef, watch } from 'vue';
import type { QuorumVerdict } from '../site/fast-paxos.ts';
import { type Asking, ask } from './ask.ts';
import CommandLine from './CommandLine.vue';

/** Lets the reader set the quorum sizes of Fast Paxos, and shows the checker's verdict next to the inequalities. */
const sizes = reactive({ acceptors: 3, phase1: 2, classic: 2, fast: 2 });
const QUORUMS = [
  { name: 'phase1', label: 'Phase 1 quorum' },
  { name: 'classic', label: 'Classic quorum' },
  { name: 'fast', label: 'Fast quorum' },
] as const;

const inequalities = computed(() => {
  const { acceptors, phase1, classic, fast } = sizes;
  return [
    {
      rule: 'phase 1 + classic > acceptors',
      numbers: `${phase1} + ${classic} > ${acceptors}`,
      isTrue: phase1 + classic > acceptors,
    },
    {
      rule: 'phase 1 + 2 × fast > 2 × acceptors',
      numbers: `${phase1} + ${2 * fast} > ${2 * acceptors}`,
      isTrue: phase1 + 2 * fast > 2 * acceptors,
    },
  ];
});
const command = computed(() =>
  [
    'synod check examples/protocols/since-2001/fast-paxos.ts --reduce',
    ...Object.entries(sizes).map(([name, size]) => `--param ${name}=${size}`),
  ].join(' '),
);

const result = shallowRef<QuorumVerdict>();
const failure = shallowRef<string>();
let asking: Asking | undefined;

const stopCheck = () => asking?.forget();

function startCheck() {
  stopCheck();
  result.value = undefined;
  failure.value = undefined;
  asking = ask<QuorumVerdict>({ quorums: { ...sizes } }, (response) => {
    if ('wrong' in response) failure.value = response.wrong;
    else result.value = response;
  });
}

watch(sizes, () => {
  for (const { name } of QUORUMS) sizes[name] = Math.min(sizes[name], sizes.acceptors);
  startCheck();
});
onMounted(startCheck);
onBeforeUnmount(stopCheck);
</script>

<template>
  <section class="try-it fast-paxos-quorums" aria-label="Quorum sizes of Fast Paxos">
    <p class="title">Which quorums keep the seat safe?</p>
    <p class="sizes">
      <label>Acceptors
        <select v-model="sizes.acceptors">
          <option v-for="count in [3, 4]" :key="count" :value="count">{{ count }}</option>
        </select>
      </label>
      <label v-for="{ name, label } in QUORUMS" :key="name">{{ label }}
        <select v-model="sizes[name]">
          <option v-for="size in sizes.acceptors" :key="size" :value="size">{{ size }}</option>
        </select>
      </label>
    </p>
    <p v-for="{ rule, numbers, isTrue } in inequalities" :key="rule" class="inequality">
      {{ rule }}: {{ numbers }} is <strong>{{ isTrue }}</strong>.
    </p>
    <div aria-live="polite">
      <p v-if="failure" class="verdict violated" role="alert">{{ failure }}</p>
      <p v-else-if="!result">The checker is running in this page…</p>
      <p v-else :class="['verdict', result.verdict]">
        <template v-if="result.verdict === 'holds'"><strong>✓ Holds.</strong> The seat is sold at most once in all
          {{ result.states.toLocaleString('en-US') }} states.</template>
        <template v-else-if="result.verdict === 'violated'"><strong>✗ Violated.</strong> {{ result.violation }}.
          The seat is sold twice in {{ result.steps.length }} steps:</template>
        <template v-else><strong>? Incomplete.</strong> The check has ended without a verdict.</template>
      </p>
    </div>
    <ol v-if="result?.steps.length">
      <li v-for="(step, index) in result.steps" :key="index">{{ step }}</li>
    </ol>
    <details>
      <summary>The same check on the command line</summary>
      <CommandLine :command />
    </details>
  </section>
</template>

<style scoped>
.sizes {
  display: flex;
  flex-wrap: wrap;
  gap: 8px 20px;
}

select {
  margin-left: 4px;
  padding: 2px 8px;
  border: 1px solid var(--vp-c-border);
  border-radius: 6px;
  background: var(--vp-c-bg);
  font-size: inherit;
  appearance: auto;
}

select:focus-visible {
  outline: 2px solid var(--vp-c-brand-1);
  outline-offset: 2px;
}

ol {
  margin: 0.5em 0;
  padding-left: 2em;
}

ol li + li {
  margin-top: 0;
}

summary {
  margin: 0.5em 0 0;
  color: var(--soft);
  cursor: pointer;
}
</style>
