<script setup lang="ts">
import { onMounted, ref } from 'vue';

/** Shows code as plain text until the highlighter has loaded. */
const props = defineProps<{ code: string; language: string }>();
const highlighted = ref('');

onMounted(async () => {
  highlighted.value = await (await import('./highlight.ts')).highlight(props.code, props.language);
});
</script>

<template>
  <div v-if="highlighted" class="language-source vp-code" v-html="highlighted" />
  <div v-else class="language-source"><pre tabindex="0"><code>{{ code }}</code></pre></div>
</template>
