<script setup lang="ts">
import { nextTick, onMounted, ref, useTemplateRef } from 'vue';

/** Shows code as plain text until the highlighter has loaded. */
const props = defineProps<{
  code: string;
  language: string;
  /** The index of a line to scroll to. */
  line?: number;
}>();
const highlighted = ref('');
const block = useTemplateRef<HTMLElement>('block');

onMounted(async () => {
  highlighted.value = await (await import('./highlight.ts')).highlight(props.code, props.language);
  if (props.line === undefined) return;
  await nextTick();
  block.value?.querySelectorAll('.line')[props.line]?.scrollIntoView({ block: 'center' });
});
</script>

<template>
  <div v-if="highlighted" ref="block" class="language-source vp-code" v-html="highlighted" />
  <div v-else class="language-source"><pre tabindex="0"><code>{{ code }}</code></pre></div>
</template>
