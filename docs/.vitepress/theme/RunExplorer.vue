<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref, shallowRef, watch } from 'vue';
import type { Counterexample, CounterexampleStep } from '../../../model-check/index.ts';
import { findCycle } from '../../../src/report/run-shape.ts';
import type { CheckSpec } from '../../../src/runs/check-spec.ts';
import { formatLink, type Link, parseLink } from '../../../src/runs/link.ts';
import { followLink, type LinkedRun } from '../../../src/runs/linked-run.ts';
import { encodeRun, type Moment, momentAfter } from '../../../src/runs/stepping.ts';
import { truncateText } from '../../../src/support/brief.ts';
import { escapeInvisible } from '../../../src/support/escape.ts';
import type { Answer } from '../site/answer.ts';
import { barOf } from '../site/bar.ts';
import { commandFor } from '../site/command.ts';
import { data as openings } from '../site/openings.data.ts';
import { OPENING_PRESET, presets } from '../site/presets.ts';
import { modulePaths, systemOf } from '../site/question.ts';
import { storyOf } from '../site/story.ts';
import { useAddress } from './address.ts';
import { type Asking, ask } from './ask.ts';
import ChoiceList from './ChoiceList.vue';
import CommandLine from './CommandLine.vue';
import { useLinkReplay } from './link-replay.ts';
import MomentView from './MomentView.vue';
import RunRows from './RunRows.vue';
import SystemForm from './SystemForm.vue';
import VerdictBar from './VerdictBar.vue';

/** A run that the reader makes: every step that can be taken is offered, and the whole run stands in the address. */
const question = shallowRef<CheckSpec>(presets[OPENING_PRESET]!.check);
const system = computed(() => systemOf(question.value).system);
const shown = shallowRef<LinkedRun>(followLink(system.value, openings.explorer));
/** The selected step. */
const at = ref(shown.value.choiceIndices.length);
const wrong = ref('');
/** It may quote a link. */
const message = computed(() => escapeInvisible(truncateText(wrong.value, 1000)));
/** A link that is being replayed, or could not be opened. It stays in the address, and no other run is shown in its place. */
const pendingLink = ref('');
const { progress, replay, cancel: cancelReplay } = useLinkReplay();
/** The runs before each Undo, the latest last. Any other change of the run empties the list. */
const undone = shallowRef<readonly { readonly run: LinkedRun; readonly step: number }[]>([]);
const asking = shallowRef<Asking>();
const goal = ref('');
/** The name of the scenario whose run is shown, until the reader changes the run. */
const scenario = ref(OPENING_PRESET);

const taken = computed(() =>
  shown.value.run.flatMap(({ step }): CounterexampleStep[] => (step ? [step] : [])),
);
/** The violation that the checker has found belongs to the end of its run. */
const violation = computed(() => (at.value === taken.value.length ? shown.value.violation : undefined));
const moment = computed((): Moment => {
  const selected = shown.value.run[at.value]!;
  if (!violation.value) return selected;
  return {
    ...selected,
    violations: { ...selected.violations, [violation.value.property]: violation.value.facts },
  };
});
const canStep = computed(() => !pendingLink.value && moment.value.choices.length > 0);
const bar = computed(() => {
  const { state, violations } = moment.value;
  const broken = system.value.properties.filter(({ name }) => name in violations);
  const name =
    violation.value?.property ?? (broken.find(({ kind }) => kind === 'requirement') ?? broken[0])?.name;
  return barOf(system.value, state, name && `${name} is violated: ${violations[name]}`);
});
const cycle = computed(() =>
  findCycle({ length: taken.value.length, repeated: shown.value.violation?.repeated } as Counterexample),
);
const story = computed(() => storyOf(taken.value, system.value, { showsIdleActors: true }));
const mayBeBroken = computed(
  () => question.value.mutant !== undefined || modulePaths.includes(question.value.system),
);
const goals = computed(() => ({
  coverageGoals: (system.value.coverageGoals ?? []).filter(
    ({ notApplicable }) => notApplicable === undefined,
  ),
  // No run of a correct system violates a property.
  properties: system.value.properties.filter(
    ({ notApplicable }) => mayBeBroken.value && notApplicable === undefined,
  ),
}));

/** Shows a run in place of whatever the explorer was showing or searching for. */
function show(run: LinkedRun, step = run.choiceIndices.length) {
  endPendingWork();
  goal.value = '';
  undone.value = [];
  shown.value = run;
  at.value = Math.min(step, run.choiceIndices.length);
}

const begin = () => show(followLink(system.value, {}));

/** Returns the first steps of the run. They are no counterexample, so they lack the checker's violation. */
const firstSteps = (count: number): LinkedRun => ({
  run: shown.value.run.slice(0, count + 1),
  choiceIndices: shown.value.choiceIndices.slice(0, count),
});

function take(place: number) {
  const choice = moment.value.choices[place];
  if (!choice) return;
  const { run, choiceIndices } = firstSteps(at.value);
  show({
    run: [...run, momentAfter(system.value, at.value + 1, choice)],
    choiceIndices: [...choiceIndices, place],
  });
}

function undo() {
  if (at.value === 0) return;
  const runs = [...undone.value, { run: shown.value, step: at.value }];
  show(firstSteps(at.value - 1));
  undone.value = runs;
}

function redo() {
  const runs = undone.value;
  const latest = runs.at(-1);
  if (!latest) return;
  show(latest.run, latest.step);
  undone.value = runs.slice(0, -1);
}

function wander(steps: number) {
  for (let step = 0; step < steps && canStep.value; step++) {
    take(Math.floor(Math.random() * moment.value.choices.length));
  }
}

/** Ends a search or a replay, and removes what was said about the previous run. */
function endPendingWork() {
  cancelReplay();
  asking.value?.forget();
  asking.value = undefined;
  wrong.value = pendingLink.value = scenario.value = '';
}

/** Goes the shortest way to a coverage goal, or to where a property is broken. */
function goTo(name: string) {
  endPendingWork();
  goal.value = name;
  if (name === '') return;
  asking.value = ask({ ...question.value, goal: name }, (reply) => {
    if ('progress' in reply) return;
    asking.value = undefined;
    if ('wrong' in reply) wrong.value = reply.wrong;
    else attempt(() => showFound(name, reply.found));
  });
}

function showFound(name: string, { link, report }: Answer) {
  if (link) {
    shown.value = followLink(system.value, link);
    at.value = taken.value.length;
    undone.value = [];
  } else if (report.verdict === 'holds') wrong.value = `${name}: no run leads there; all were tried`;
  else wrong.value = `${name}: not found; ended by ${report.stopped}`;
}

/** Shows the error of an action that fails. */
async function attempt(action: () => void | Promise<void>) {
  try {
    await action();
  } catch (error) {
    wrong.value = error instanceof Error ? error.message : String(error);
  }
}

/** @throws InputError if the system cannot be built. Nothing changes then. */
function changeSystem(check: CheckSpec) {
  show(followLink(systemOf(check).system, {}));
  question.value = check;
}

/** How many addresses were read: each resets the form. */
const given = ref(0);
function openAddress(text: string, scenarioName = '') {
  begin();
  pendingLink.value = text;
  attempt(async () => {
    const link = parseLink(text);
    const run = await replay(systemOf(link.check).system, link);
    if (!run) return;
    // Only now is the system shown, because the words of a refused link are those of its author.
    question.value = link.check;
    show(run, link.step);
    if (link.goal !== undefined) goTo(link.goal);
    scenario.value = scenarioName;
    given.value += 1;
  });
}

const address = computed(() => {
  const { run, choiceIndices, violation: claim, causes } = shown.value;
  const link: Link = {
    check: question.value,
    run: encodeRun(run, choiceIndices),
    claim,
    causes,
    step: at.value < choiceIndices.length ? at.value : undefined,
    goal: asking.value && goal.value,
  };
  return pendingLink.value || formatLink(link);
});
watch(address, useAddress(openAddress));

const isMounted = ref(false);
onMounted(() => {
  isMounted.value = true;
});
onBeforeUnmount(endPendingWork);
</script>

<template>
  <section class="explorer panel" aria-label="Explorer">
    <div class="presets" role="group" aria-label="Scenarios">
      <button v-for="(link, name) in presets" :key="name" type="button" :aria-pressed="name === scenario"
        @click="openAddress(formatLink(link), name)">{{ name }}</button>
    </div>
    <details class="which">
      <summary>Change the system: <CommandLine :command="commandFor(question)" /></summary>
      <SystemForm v-if="isMounted" :key="given" :model-value="question" @update:model-value="attempt(() => changeSystem($event))" />
    </details>
    <div class="stepper" role="group" aria-label="The run">
      <button type="button" :aria-disabled="at === 0" @click="undo">Undo</button>
      <button type="button" :aria-disabled="undone.length === 0" @click="redo">Redo</button>
      <button type="button" :aria-disabled="taken.length === 0 && !pendingLink" @click="begin">Start again</button>
      <button type="button" :aria-disabled="!canStep" @click="wander(1)">Random step</button>
      <button type="button" :aria-disabled="!canStep" @click="wander(10)">Ten random steps</button>
      <label>
        <span class="visually-hidden">Take me to</span>
        <select v-model="goal" @change="goTo(goal)">
          <option value="">Take me to a state where…</option>
          <optgroup label="Coverage goals">
            <option v-for="each in goals.coverageGoals" :key="each.name" :value="each.name">{{ each.statement }}</option>
          </optgroup>
          <optgroup v-if="goals.properties.length > 0" label="Violations">
            <option v-for="each in goals.properties" :key="each.name" :value="each.name">{{ each.name }} is violated</option>
          </optgroup>
        </select>
      </label>
      <button v-if="asking" type="button" @click="asking.stop()">Stop searching</button>
    </div>
    <p v-if="wrong" class="verdict incomplete" role="alert">{{ message }}</p>
    <p v-if="progress" class="progress">
      <label>Replaying the run of this link <progress :value="progress.taken" :max="progress.total" /></label>
      {{ progress.taken }} of {{ progress.total }} steps
    </p>
    <div v-if="!pendingLink" class="standing" role="status">
      <VerdictBar :bar />
      <small class="visually-hidden">{{ moment.step ? `After step ${at}: ${moment.step.text}` : 'Before the first step' }}</small>
    </div>
    <div v-if="!pendingLink" class="explorer-parts">
      <div class="past">
        <h2 id="the-run">The run</h2>
        <RunRows v-model="at" :story :causes="shown.causes" />
        <p v-if="shown.causes" class="hint">The cause is quoted from the link. The explorer has confirmed only the violation.</p>
        <p v-if="asking" class="hint">The checker is searching for the run…</p>
        <p v-else-if="taken.length === 0" class="hint">Nothing has happened yet. Choose a step under “What can happen next”.</p>
        <p v-if="cycle" class="hint cycle">{{ cycle.text }}</p>
        <p v-if="at < taken.length" class="hint">
          This is step {{ at }} of {{ taken.length }}. If you take a step from here, it replaces the later steps.
          <button type="button" @click="at = taken.length">To the end</button>
        </p>
      </div>
      <p class="hint legend">{{ story.legend }}</p>
      <div class="next">
        <h2 id="what-can-happen-next">What can happen next</h2>
        <ChoiceList :choices="moment.choices" @take="take" />
      </div>
      <MomentView :moment :system />
    </div>
  </section>
</template>
