<script setup lang="ts">
import { computed, reactive, ref, watch } from 'vue';
import type { CheckSpec } from '../../../src/runs/check-spec.ts';
import { findMutant, systems } from '../../../src/systems/registry.ts';
import { configurationOf, fieldsOf } from '../site/fields.ts';
import { modulePaths } from '../site/question.ts';

/** Which system to look at: its name, its bounds, and a broken rule, if any. */
const question = defineModel<CheckSpec>({ required: true });
const emit = defineEmits<{ submit: [] }>();

const name = ref(question.value.system);
const mutant = ref(question.value.mutant ?? '');
/** The bounds that the reader or a link has set. The other bounds follow the mutant. */
const typed = reactive<Record<string, string | boolean>>({});

const system = computed(() => systems.find((each) => each.name === name.value));
const fields = computed(() => fieldsOf(name.value, mutant.value));

const toLabel = (field: string) => field.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
const textOf = ({ target }: Event) => (target as HTMLInputElement | HTMLSelectElement).value;

/** What a link gives and no form asks for: quorums, say. */
let kept: Record<string, unknown> = {};
for (const [field, value] of Object.entries(question.value.configuration ?? {})) {
  const kind = fields.value.find((each) => each.name === field)?.kind;
  if (kind === undefined) kept[field] = value;
  else typed[field] = kind === 'switch' ? value === true : String(value);
}

watch(name, () => {
  mutant.value = '';
  kept = {};
  for (const field of Object.keys(typed)) delete typed[field];
});

watch([name, mutant, typed], () => {
  const configuration = { ...kept, ...configurationOf(fields.value, typed) };
  question.value = {
    system: name.value,
    ...(Object.keys(configuration).length === 0 ? {} : { configuration }),
    ...(mutant.value === '' ? {} : { mutant: mutant.value }),
  };
});
</script>

<template>
  <form @submit.prevent>
    <label>
      <span>System</span>
      <select v-model="name">
        <option v-for="each in systems" :key="each.name" :value="each.name">{{ each.name }}</option>
        <option v-for="path in modulePaths" :key="path" :value="path">{{ path }}</option>
      </select>
    </label>
    <label v-if="system && system.mutants.length > 0">
      <span>Mutant</span>
      <select v-model="mutant">
        <option value="">none (the correct system)</option>
        <option v-for="each in system.mutants" :key="each.name" :value="each.name">{{ each.name }}</option>
      </select>
    </label>
    <label v-for="{ name: field, description, kind, options, standard } in fields" :key="field" :title="description">
      <span>{{ toLabel(field) }}</span>
      <select v-if="kind === 'choice'" :value="typed[field] ?? standard" @change="typed[field] = textOf($event)">
        <option v-for="each in options" :key="each" :value="each">{{ each }}</option>
      </select>
      <input v-else-if="kind === 'switch'" :checked="(typed[field] ?? standard) === true" type="checkbox"
        @change="typed[field] = !(typed[field] ?? standard)">
      <input v-else :value="typed[field] ?? standard" autocomplete="off" spellcheck="false"
        @input="typed[field] = textOf($event)" @keydown.enter="emit('submit')">
    </label>
  </form>
  <details v-if="system" class="settings">
    <summary>What the settings mean</summary>
    <ul>
      <li v-for="{ name: field, description } in fields" :key="field"><strong>{{ toLabel(field) }}</strong>: {{ description }}</li>
    </ul>
  </details>
  <p v-if="system" class="about">
    <template v-if="mutant"><strong>The mistake:</strong> {{ findMutant(name, mutant)?.breaks }}</template>
    <template v-else><strong>The system:</strong> {{ system.summary }}.</template>
  </p>
</template>
