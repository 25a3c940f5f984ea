<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue';
import type { CheckSpec } from '../../../src/runs/check-spec.ts';
import { formatLink, parseLink } from '../../../src/runs/link.ts';
import { truncateText } from '../../../src/support/brief.ts';
import { escapeInvisible } from '../../../src/support/escape.ts';
import { commandFor } from '../site/command.ts';
import { data as openings } from '../site/openings.data.ts';
import { checkExamples, OPENING_CHECK } from '../site/presets.ts';
import { systemOf } from '../site/question.ts';
import { useAddress } from './address.ts';
import CheckRun from './CheckRun.vue';
import SystemForm from './SystemForm.vue';

/** Checks any built-in system or mutant, within any bounds. */
const question = ref<CheckSpec>(OPENING_CHECK);
const command = computed(() => commandFor(question.value));
const isAsked = (example: CheckSpec) => commandFor(example) === command.value;

/** Each example and each link creates the form anew, so that the form shows their bounds. */
const formKey = ref(0);
function fillForm(given: CheckSpec) {
  question.value = given;
  formKey.value += 1;
}

const check = useTemplateRef<{ run: () => void }>('check');
async function run() {
  // The check must have the new question first.
  await nextTick();
  check.value?.run();
}

const linkError = ref('');
const write = useAddress((text) => {
  try {
    const { system, mutant, configuration } = parseLink(text).check;
    const names = { system, ...(mutant === undefined ? {} : { mutant }) };
    // The form cannot show an unknown name. A wrong bound is shown as it was typed, and refused by the check.
    systemOf(names);
    fillForm({ ...names, ...(configuration && { configuration }) });
  } catch (error) {
    linkError.value = escapeInvisible(truncateText((error as Error).message, 1000));
  }
});
watch(question, () => {
  linkError.value = '';
  write(formatLink({ check: question.value }));
});
</script>

<template>
  <section class="try-it panel" aria-label="A check">
    <div class="presets" role="group" aria-label="Examples">
      <button v-for="(example, name) in checkExamples" :key="name" type="button" :aria-pressed="isAsked(example)"
        @click="fillForm(example); run()">{{ name }}</button>
    </div>
    <p v-if="linkError" class="verdict incomplete" role="alert">{{ linkError }}</p>
    <SystemForm :key="formKey" v-model="question" @submit="run" />
    <CheckRun ref="check" :question :command :recorded="isAsked(OPENING_CHECK) ? openings.check : undefined" />
  </section>
</template>
