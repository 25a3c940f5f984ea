<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref, shallowRef, watch } from 'vue';
import type { CounterexampleStep } from '../../../model-check/index.ts';
import { type CheckSpec, formatCheckCommand } from '../../../src/runs/check-spec.ts';
import { formatLink, parseLink } from '../../../src/runs/link.ts';
import {
  decodeRun,
  encodeRun,
  firstMoment,
  type Moment,
  momentAfter,
  replay,
} from '../../../src/runs/stepping.ts';
import { truncateText } from '../../../src/support/brief.ts';
import { escapeInvisible } from '../../../src/support/escape.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';
import { barOf } from '../site/bar.ts';
import { data as openings } from '../site/openings.data.ts';
import { OPENING_PRESET, presets } from '../site/presets.ts';
import { modulePaths, systemOf } from '../site/question.ts';
import { storyOf } from '../site/story.ts';
import { useAddress } from './address.ts';
import { type Asking, ask } from './ask.ts';
import ChoiceList from './ChoiceList.vue';
import CommandLine from './CommandLine.vue';
import MomentView from './MomentView.vue';
import RunRows from './RunRows.vue';
import SystemForm from './SystemForm.vue';
import VerdictBar from './VerdictBar.vue';

/** A run that the reader makes: every step that can be taken is offered, and the whole run stands in the address. */
const question = ref<CheckSpec>(presets[OPENING_PRESET]!.check);
const system = shallowRef<AnySystem>(systemOf(question.value).system);
const run = shallowRef<readonly Moment[]>([firstMoment(system.value)]);
const places = shallowRef<readonly number[]>([]);
/** The selected step. */
const at = ref(0);
const wrong = ref('');
/** It may quote a link. */
const message = computed(() => escapeInvisible(truncateText(wrong.value, 1000)));
const asking = shallowRef<Asking>();
const goal = ref('');
/** The name of the scenario whose run is shown, until the reader changes the run. */
const scenario = ref(OPENING_PRESET);

const moment = computed(() => run.value[at.value] as Moment);
const bar = computed(() => {
  const { state, violations } = moment.value;
  const broken = system.value.properties.filter(({ name }) => name in violations);
  const name = (broken.find(({ kind }) => kind === 'requirement') ?? broken[0])?.name;
  return barOf(system.value, state, name && `${name} is violated: ${violations[name]}`);
});
const taken = computed(() => run.value.flatMap(({ step }): CounterexampleStep[] => (step ? [step] : [])));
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

function begin() {
  asking.value?.forget();
  asking.value = undefined;
  wrong.value = goal.value = scenario.value = '';
  system.value = systemOf(question.value).system;
  run.value = [firstMoment(system.value)];
  places.value = [];
  at.value = 0;
}

function take(place: number) {
  const choice = moment.value.choices[place];
  if (!choice) return;
  scenario.value = '';
  run.value = [...run.value.slice(0, at.value + 1), momentAfter(system.value, at.value + 1, choice)];
  places.value = [...places.value.slice(0, at.value), place];
  at.value += 1;
}

function undo() {
  if (at.value === 0) return;
  scenario.value = '';
  at.value -= 1;
  run.value = run.value.slice(0, at.value + 1);
  places.value = places.value.slice(0, at.value);
}

function wander(steps: number) {
  for (let step = 0; step < steps && moment.value.choices.length > 0; step++) {
    take(Math.floor(Math.random() * moment.value.choices.length));
  }
}

function load(found: ReturnType<typeof replay>) {
  run.value = found.run;
  places.value = found.choiceIndices;
  at.value = found.choiceIndices.length;
}

load(replay(system.value, openings.explorer));

/** Goes the shortest way to a coverage goal, or to where a property is broken. */
function goTo(name: string) {
  asking.value?.forget();
  wrong.value = '';
  if (name === '') return;
  scenario.value = '';
  asking.value = ask({ ...question.value, goal: name }, (reply) => {
    if ('progress' in reply) return;
    asking.value = undefined;
    if ('wrong' in reply) wrong.value = reply.wrong;
    else if (reply.found.broken) load(replay(system.value, reply.found.broken.steps));
    else if (reply.found.report.verdict === 'holds')
      wrong.value = `${name}: no run leads there; all were tried`;
    else wrong.value = `${name}: not found; ended by ${reply.found.report.stopped}`;
  });
}

function attempt(what: () => void) {
  try {
    what();
  } catch (error) {
    wrong.value = error instanceof Error ? error.message : String(error);
  }
}

function change(other: CheckSpec) {
  attempt(() => {
    // What cannot be built changes nothing.
    systemOf(other);
    question.value = other;
    begin();
  });
}

/** How many addresses were read: each resets the form. */
const given = ref(0);
const open = (text: string) =>
  attempt(() => {
    const link = parseLink(text);
    // What cannot be built is not shown: its words are those of whoever made the link.
    systemOf(link.check);
    question.value = link.check;
    given.value += 1;
    begin();
    if (link.run !== undefined) {
      load(decodeRun(system.value, link.run));
    } else if (link.goal !== undefined) {
      goal.value = link.goal;
      goTo(link.goal);
    }
  });
const write = useAddress(open);

const isMounted = ref(false);
onMounted(() => {
  isMounted.value = true;
});
onBeforeUnmount(() => asking.value?.forget());
watch(places, () => {
  if (isMounted.value) write(formatLink({ check: question.value, run: encodeRun(run.value, places.value) }));
});
</script>

<template>
  <section class="explorer panel" aria-label="Explorer">
    <div class="presets" role="group" aria-label="Scenarios">
      <button v-for="(link, name) in presets" :key="name" type="button" :aria-pressed="name === scenario"
        @click="open(formatLink(link)); scenario = name">{{ name }}</button>
    </div>
    <details class="which">
      <summary>Change the system: <CommandLine :command="formatCheckCommand(question)" /></summary>
      <SystemForm v-if="isMounted" :key="given" :model-value="question" @update:model-value="change" />
    </details>
    <div class="stepper" role="group" aria-label="The run">
      <button type="button" :aria-disabled="at === 0" @click="undo">Undo</button>
      <button type="button" :aria-disabled="run.length === 1" @click="begin">Start again</button>
      <button type="button" :aria-disabled="moment.choices.length === 0" @click="wander(1)">Random step</button>
      <button type="button" :aria-disabled="moment.choices.length === 0" @click="wander(10)">Ten random steps</button>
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
    <div class="standing" role="status">
      <VerdictBar :bar />
      <small class="visually-hidden">{{ moment.step ? `After step ${at}: ${moment.step.text}` : 'Before the first step' }}</small>
    </div>
    <div class="explorer-parts">
      <div class="past">
        <h2 id="the-run">The run</h2>
        <RunRows v-model="at" :story />
        <p v-if="asking" class="hint">The checker is searching for the run…</p>
        <p v-else-if="taken.length === 0" class="hint">Nothing has happened yet. Choose a step under “What can happen next”.</p>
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
