<script setup lang="ts">
import { withBase } from 'vitepress';
import { onBeforeUnmount, onMounted, ref, shallowRef, useTemplateRef, watch } from 'vue';
import type { Verdict } from '../site/edited-rules.ts';
import { rules as shipped, suggestions } from '../site/rules.ts';
import type { Broken } from '../site/story.ts';
import { useAddress } from './address.ts';
import { liveCheck } from './live-check.ts';
import RunStory from './RunStory.vue';

/** The acceptor's rules as code to be changed. Every interleaving is checked while one types. */
const code = ref(shipped);
const verdict = shallowRef<Verdict>();
/** The last run that there was: half of a word is no reason to take it away. */
const story = shallowRef<Broken>();
/** Whether the rules came with a link, and nobody has said yet that they may run. */
const isForeign = ref(false);
/** Whether the verdict is of an earlier text. */
const isStale = ref(false);
const section = useTemplateRef<HTMLElement>('section');

const live = liveCheck((received) => {
  // A link has replaced the text during its search.
  if (isForeign.value) return;
  verdict.value = received;
  isStale.value = false;
  // The run of rules that hold came with the interim verdict, and the reader may be stepping through it.
  if (received.kind !== 'holds') story.value = received.story ?? story.value;
});

function replace(rules: string) {
  isForeign.value = false;
  code.value = rules;
}
function run() {
  isForeign.value = false;
  live.check(code.value);
}

const write = useAddress((text) => {
  const rules = new URLSearchParams(text).get('rules');
  if (rules === null) return;
  isForeign.value = true;
  verdict.value = undefined;
  code.value = rules;
  section.value?.scrollIntoView();
});

/** Browsers refuse an address that changes with every key. */
const SOON = 400;
let timer: ReturnType<typeof setTimeout> | undefined;
watch(code, (rules) => {
  if (isForeign.value) return;
  isStale.value = true;
  live.check(rules);
  clearTimeout(timer);
  timer = setTimeout(() => write(rules === shipped ? '' : `${new URLSearchParams({ rules })}`), SOON);
});

onMounted(() => {
  const observer = new IntersectionObserver(([entry]) => {
    if (!entry?.isIntersecting) return;
    observer.disconnect();
    if (!isForeign.value) live.check(code.value);
  });
  observer.observe(section.value as HTMLElement);
  onBeforeUnmount(() => observer.disconnect());
});
onBeforeUnmount(() => {
  clearTimeout(timer);
  live.end();
});

const marks = { searching: '', holds: '✓', violated: '✕', useless: '?', incomplete: '?', error: '' } as const;
</script>

<template>
  <section ref="section" class="editor" aria-label="Rules to edit">
    <div class="edits" role="group" aria-label="Edits to try">
      <button v-for="{ name, rules } in suggestions" :key="name" type="button" class="pill" :aria-pressed="code === rules" @click="replace(rules)">{{ name }}</button>
      <button type="button" class="pill" :aria-disabled="code === shipped" @click="replace(shipped)">Restore the rules</button>
    </div>
    <div>
      <label for="rules">What an acceptor does, in JavaScript</label>
      <textarea id="rules" v-model="code" rows="17" spellcheck="false" autocapitalize="off" autocomplete="off"
        aria-describedby="rules-verdict" />
      <div v-if="isForeign" role="alert" class="foreign">
        <p>These rules came with a link. They would run in a worker, which sees nothing of this page.</p>
        <button type="button" class="pill" @click="run">Run them</button>
      </div>
      <p id="rules-verdict" role="status" :class="['verdict', isStale ? 'stale' : verdict?.kind]">
        <template v-if="verdict && isStale">Checking… <s>{{ verdict.sentence }}</s></template>
        <template v-else-if="verdict">{{ marks[verdict.kind] }} {{ verdict.sentence }}</template>
        <template v-else-if="!isForeign">Checking…</template>
      </p>
      <p class="beyond">
        Some mistakes are beyond this search: they need <a :href="withBase('/gallery.html#promise-not-durable')">a crash</a>, or
        <a :href="withBase('/gallery.html#accepting-is-no-promise-below')">more acceptors and ballots</a>.
      </p>
    </div>
    <RunStory v-if="story" :story :inert="isStale || !verdict?.story" />
  </section>
</template>
