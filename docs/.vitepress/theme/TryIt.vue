<script setup lang="ts">
import { computed, ref } from 'vue';
import { formatCheckCommand } from '../../../src/runs/check-spec.ts';
import { type Experiment, experiments } from '../site/experiments.ts';
import { data } from '../site/findings.data.ts';
import CheckRun from './CheckRun.vue';
import { findKeptAnswer } from './left-check.ts';

/** An experiment of the reading: check it, take a rule away, put it back. */
const {
  name,
  whole = false,
  board = false,
} = defineProps<{
  name: keyof typeof experiments;
  /** Begins with every rule in place, and not with the run in which one is missing. */
  whole?: boolean;
  /** Shows a counterexample on the board of Ann and Bo, instead of in the checker's notation. */
  board?: boolean;
}>();

const experiment = computed<Experiment>(() => experiments[name]);
const { broken } = experiment.value;
const isBroken = ref(
  broken !== undefined && (!whole || findKeptAnswer(formatCheckCommand(broken)) !== undefined),
);
const question = computed(() => (isBroken.value ? experiment.value.broken : experiment.value.whole));
const recorded = computed(() => data[name]?.[isBroken.value ? 'broken' : 'whole']);
</script>

<template>
  <section class="try-it" :data-experiment="name" :aria-label="experiment.title">
    <p class="title">{{ experiment.title }}</p>
    <p v-if="experiment.whole && experiment.broken" class="toggle" role="group" aria-label="Which rules">
      <button type="button" :aria-pressed="!isBroken" @click="isBroken = false">Every rule in place</button>
      <button type="button" :aria-pressed="isBroken" @click="isBroken = true">{{ experiment.without }}</button>
    </p>
    <CheckRun v-if="question" :question :recorded :board :command="formatCheckCommand(question)" />
  </section>
</template>
