<script setup lang="ts">
import { withBase } from 'vitepress';
import { computed } from 'vue';
import type { AnnotatedSource } from '../site/source.ts';
import SourceCode from './SourceCode.vue';

const { source } = defineProps<{ source: AnnotatedSource }>();

/** A file declares its schemas and types first, but a reader comes for the rules. */
const sections = computed(() => source.sections.toSorted((a, b) => Number(a.isType) - Number(b.isType)));

/** A longer list is folded, so that it does not push the next rule off the screen. */
const MAX_UNFOLDED_MISTAKES = 4;
</script>

<template>
  <div class="annotated">
    <div class="prose" v-html="source.introductionHtml" />
    <section v-for="{ proseHtml, code, narrowCode, mistakes } in sections" :key="code">
      <div class="prose" v-html="proseHtml" />
      <div>
        <div class="wide-code"><SourceCode :code="code" language="typescript" /></div>
        <div class="narrow-code"><SourceCode :code="narrowCode ?? code" language="typescript" /></div>
        <details v-if="mistakes.length > 0" class="mistakes" :open="mistakes.length <= MAX_UNFOLDED_MISTAKES">
          <summary>Ways to get this wrong ({{ mistakes.length }})</summary>
          <ul>
            <li v-for="{ name, descriptionHtml, isHarmless } in mistakes" :key="name">
              <a :href="withBase(`/gallery.html#${name}`)">{{ name }}</a>{{ isHarmless ? ' (harmless)' : '' }}: <span v-html="descriptionHtml" />
            </li>
          </ul>
        </details>
      </div>
    </section>
    <details>
      <summary>Imports</summary>
      <SourceCode :code="source.imports" language="typescript" />
      <ul>
        <li v-for="file in source.importedFiles" :key="file"><a :href="`#path=${file}`">{{ file }}</a></li>
      </ul>
    </details>
    <nav aria-label="Annotated files">
      <a :href="withBase('/reading/specification.html')">All annotated files</a>
      <a v-if="source.next" :href="`#path=${source.next.path}`">Next: {{ source.next.title }}</a>
    </nav>
  </div>
</template>

<style>
.annotated :is(section, nav) {
  border-top: 1px solid var(--vp-c-divider);
}

.annotated .prose {
  max-width: 44em;
}

.annotated section .prose q {
  background: var(--vp-c-yellow-soft);
}

.annotated summary {
  cursor: pointer;
}

.annotated .mistakes {
  font-size: 14px;
}

.annotated nav {
  display: flex;
  flex-wrap: wrap;
  gap: 16px;
  justify-content: space-between;
  padding-top: 16px;
}

.vp-doc .annotated .language-source pre code {
  width: auto;
  padding-inline: 16px;
  font-size: 12px;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}

@media (width < 560px) {
  .wide-code {
    display: none;
  }
}

@media (width >= 560px) {
  .narrow-code {
    display: none;
  }
}

@media (min-width: 1024px) {
  .annotated section {
    display: grid;
    grid-template-columns: minmax(0, 26fr) minmax(0, 74fr);
    column-gap: 24px;
  }
}
</style>
