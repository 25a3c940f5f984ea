<script setup lang="ts">
import { computed } from 'vue';
import type { Moment } from '../../../src/runs/stepping.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';
import { votesIn } from '../site/votes.ts';
import PropertyList from './PropertyList.vue';

/** What is the case at a moment: what each actor remembers, who voted for what, and which properties hold. */
const { moment, system } = defineProps<{ moment: Moment; system: AnySystem }>();

const show = (value: unknown) => system.show?.(value) ?? JSON.stringify(value);
const states = computed(() =>
  system.actors.map(({ name, role }) => {
    const state: unknown = moment.state.actors[name]?.state;
    const isRecord = typeof state === 'object' && state !== null && !Array.isArray(state);
    const fields = isRecord ? Object.entries(state) : [['', state] as const];
    const changed = (moment.step?.changed ?? [])
      .filter(({ actor }) => actor === name)
      .map(({ field }) => field);
    return {
      name,
      role,
      fields: fields.map(([field, value]) => ({ field, value: show(value), isNew: changed.includes(field) })),
    };
  }),
);
const votes = computed(() => votesIn(moment, system));
const properties = computed(() =>
  system.properties.filter(
    ({ name, notApplicable }) => notApplicable === undefined || name in moment.violations,
  ),
);
const isProminent = ({ name, kind }: AnySystem['properties'][number]) =>
  kind !== 'lemma' || name in moment.violations;
const lemmas = computed(() => properties.value.filter((property) => !isProminent(property)));
const coverageGoals = computed(() =>
  (system.coverageGoals ?? []).filter(({ name }) => moment.reachedGoals.includes(name)),
);
</script>

<template>
  <div class="moment" role="region" aria-label="This moment">
    <div class="who">
      <h2 id="what-each-remembers">State of each actor</h2>
      <div class="actors">
        <table v-for="actor in states" :key="actor.name">
          <caption>{{ actor.role }} <strong>{{ actor.name }}</strong></caption>
          <tbody>
            <tr v-for="{ field, value, isNew } in actor.fields" :key="field" :class="{ fresh: isNew }">
              <th scope="row">{{ field }}</th>
              <td>{{ value }}<span v-if="isNew" class="visually-hidden"> (changed)</span></td>
            </tr>
          </tbody>
        </table>
      </div>
    </div>
    <div v-if="votes.rows.length > 0" class="votes">
      <h2 id="votes">Votes, by ballot and acceptor</h2>
      <table>
        <thead>
          <tr><th scope="col">ballot</th><th v-for="name in votes.acceptors" :key="name" scope="col">{{ name }}</th></tr>
        </thead>
        <tbody>
          <tr v-for="{ ballot, cells } in votes.rows" :key="ballot">
            <th scope="row">{{ ballot }}</th>
            <td v-for="(cell, place) in cells" :key="place" :class="{ voted: cell.values.length > 0 }">
              {{ cell.values.join(', ') || (cell.promised ? 'promised' : '') }}
            </td>
          </tr>
        </tbody>
      </table>
    </div>
    <div class="watched">
      <h2 id="watched">Properties</h2>
      <PropertyList :properties="properties.filter(isProminent)" :violations="moment.violations" />
      <details v-if="lemmas.length > 0">
        <summary>Lemmas, which explain why the requirements hold ({{ lemmas.length }})</summary>
        <PropertyList :properties="lemmas" :violations="moment.violations" />
      </details>
      <p v-for="{ name, statement } in coverageGoals" :key="name" class="coverage-goal">Here {{ statement }}.</p>
    </div>
  </div>
</template>
