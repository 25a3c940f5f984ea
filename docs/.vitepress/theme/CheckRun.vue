<script setup lang="ts">
import { withBase } from 'vitepress';
import { computed, onBeforeUnmount, onMounted, shallowRef, useTemplateRef, watch } from 'vue';
import type { Progress } from '../../../model-check/index.ts';
import type { CheckSpec } from '../../../src/runs/check-spec.ts';
import { formatLink } from '../../../src/runs/link.ts';
import { type Answer, finding } from '../site/answer.ts';
import type { Recorded } from '../site/record.ts';
import { digits, steps } from '../site/words.ts';
import { type Asking, ask } from './ask.ts';
import CommandLine from './CommandLine.vue';
import BoardRun from './figures/BoardRun.vue';
import { findKeptAnswer, keepAnswer } from './left-check.ts';
import ReportView from './ReportView.vue';
import RunStory from './RunStory.vue';
import { unfold } from './reveal.ts';
import VerdictCaveats from './VerdictCaveats.vue';

/** A check that runs here, in the page: a button, how it goes, and what is found. */
const {
  question,
  recorded,
  command,
  board = false,
} = defineProps<{
  question: CheckSpec;
  /** What was found when the site was built. */
  recorded?: Recorded | undefined;
  /** The same on the command line. */
  command: string;
  /** Shows a counterexample on the board of Ann and Bo, and no other run. */
  board?: boolean;
}>();

const asking = shallowRef<Asking>();
const progress = shallowRef<Progress>();
const found = shallowRef<Answer>();
const wrong = shallowRef<string>();

function forget() {
  asking.value?.forget();
  asking.value = progress.value = found.value = wrong.value = undefined;
}

function run() {
  forget();
  asking.value = ask(question, (reply) => {
    if ('progress' in reply) {
      progress.value = reply.progress;
      return;
    }
    asking.value = undefined;
    if ('found' in reply) found.value = reply.found;
    else wrong.value = reply.wrong;
  });
}

/** One button starts and stops the check, so that it keeps the focus. The second half of a double click does neither. */
function toggle({ detail: clickCount }: MouseEvent) {
  if (clickCount > 1) return;
  if (asking.value) asking.value.stop();
  else run();
}

function showKeptAnswer() {
  forget();
  found.value = findKeptAnswer(command);
}

const isSame = computed(
  () => found.value && recorded && JSON.stringify(finding(found.value)) === JSON.stringify(recorded.finding),
);
const isComplete = computed(
  () => found.value && (found.value.report.verdict !== 'incomplete' || found.value.report.failedByWarnings),
);

const box = useTemplateRef<HTMLElement>('box');
watch(() => JSON.stringify(question), showKeptAnswer, { immediate: true });
onMounted(() => found.value && unfold(box.value!));
onBeforeUnmount(forget);
defineExpose({ run });
</script>

<template>
  <div ref="box" class="check-run" :data-state="asking ? 'running' : found ? 'done' : wrong ? 'wrong' : 'ready'">
    <p class="controls">
      <button type="button" :class="{ primary: !asking }" @click="toggle">
        {{ asking ? 'Stop' : found ? 'Check again' : 'Check every interleaving' }}
      </button>
      <CommandLine :command />
    </p>
    <p v-if="asking" class="progress" role="status">
      <template v-if="progress">
        {{ digits(progress.states) }} states, depth {{ progress.depth }},
        {{ digits(Math.round(progress.statesPerSecond)) }} states a second
      </template>
      <template v-else>The checker runs in this page…</template>
    </p>
    <p v-if="wrong" class="verdict violated" role="alert">{{ wrong }}</p>
    <div v-if="!found && !wrong && recorded" class="recorded">
      <p v-if="recorded.finding.verdict === 'holds'">
        Every property holds in all {{ digits(recorded.finding.states) }} states.
        <template v-if="recorded.run && !board">The diagram shows a run in which {{ recorded.run.statement }}.</template>
      </p>
      <p v-else-if="recorded.finding.verdict === 'incomplete'">
        No property is violated in {{ digits(recorded.finding.states) }} states, but the check is incomplete.
        <template v-if="recorded.run && !board">The diagram shows a run in which {{ recorded.run.statement }}.</template>
      </p>
      <p v-else-if="board">The checker sells the seat twice in {{ steps(recorded.run?.steps.length) }}{{ recorded.caveats.minimality }}.</p>
      <p v-else>The checker finds that <strong>{{ recorded.run?.property }}</strong> is violated in {{ steps(recorded.run?.steps.length) }}{{ recorded.caveats.minimality }}.</p>
      <VerdictCaveats :caveats="recorded.caveats" is-scope-folded />
      <p v-if="recorded.caveats.cycle" class="doubt">{{ recorded.caveats.cycle }}</p>
    </div>
    <div aria-live="polite">
      <ReportView v-if="found" :found :board />
      <p v-if="found?.link">
        <a :href="`${withBase('/explorer.html')}#${formatLink({ check: question, ...found.link })}`"
          @click="keepAnswer(command, found)">Open this run in the explorer</a>
      </p>
      <p v-if="isSame" class="same">Your browser has found the same result as the build of this page.</p>
      <p v-else-if="recorded && isComplete" class="verdict violated" role="alert">
        This is not what was found when the page was built: {{ recorded.finding.verdict }}, {{ digits(recorded.finding.states) }} states.
      </p>
    </div>
    <!-- The text of a lesson explains this run, so it stays until the check has a run of its own to show. -->
    <template v-if="recorded?.run && !found?.broken">
      <RunStory v-if="!board" :story="recorded.run" />
      <BoardRun v-else-if="recorded.run.board && recorded.finding.verdict === 'violated'" :board="recorded.run.board" />
    </template>
  </div>
</template>

<style scoped>
/* The button keeps the width of its longest label, so that the second half of a double click still hits it. */
.controls > button {
  min-width: 14em;
}
</style>
