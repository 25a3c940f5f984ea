<script setup lang="ts">
import { withBase } from 'vitepress';
import { computed, onMounted } from 'vue';
import { type AnnotatedSource, findSection, headingOf, withoutHeading } from '../site/source.ts';
import SourceCode from './SourceCode.vue';

const { source, path, declaration } = defineProps<{
  source: AnnotatedSource;
  path: string;
  declaration: string;
}>();

/** A file declares its schemas and types first, but a reader comes for the rules. */
const groups = computed(() =>
  ['Rules', 'Definitions', 'Types']
    .map((title) => ({ title, sections: source.sections.filter(({ group }) => group === title) }))
    .filter(({ sections }) => sections.length > 0),
);

/** The address names the file after its #, so the id of a heading must name the file too. */
const idOf = (name: string) => `path=${path}&at=${name}`;

// The file arrives after the browser has looked for the heading.
onMounted(() => {
  const section = findSection(source, declaration);
  if (section) document.getElementById(idOf(section.name))?.scrollIntoView();
});

/** A longer list is folded, so that it does not push the next rule off the screen. */
const MAX_UNFOLDED_MISTAKES = 4;
</script>

<template>
  <div class="annotated">
    <div class="prose" v-html="source.introductionHtml" />
    <p class="prose proof">
      <strong>{{ source.proof.status }}.</strong> <span v-html="source.proof.detailHtml" />
      See <a :href="withBase('/verified.html#the-proved-code')">what the proof claims and assumes</a>.
    </p>
    <nav class="file-outline" aria-label="Outline">
      <template v-for="{ title, sections } in groups" :key="title">
        <strong>{{ title }}</strong>
        <div><a v-for="{ name } in sections" :key="name" :href="`#${idOf(name)}`">{{ headingOf(name) }}</a></div>
      </template>
    </nav>
    <template v-if="source.state.length > 0">
      <h2>State</h2>
      <table>
        <thead><tr><th>field</th><th>meaning</th></tr></thead>
        <tbody>
          <tr v-for="{ name, meaningHtml, isDurable } in source.state" :key="name">
            <td><code>{{ name }}</code> <small v-if="isDurable">durable</small></td>
            <td v-html="meaningHtml" />
          </tr>
        </tbody>
      </table>
    </template>
    <template v-for="{ title, sections } in groups" :key="title">
      <h2>{{ title }}</h2>
      <section v-for="{ name, proseHtml, code, narrowCode, mistakes } in sections" :key="code">
        <h3 :id="idOf(name)">{{ headingOf(name) }}</h3>
        <div class="prose" v-html="withoutHeading(proseHtml, name)" />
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
    </template>
    <details>
      <summary>Imports</summary>
      <SourceCode :code="source.imports" language="typescript" />
      <ul>
        <li v-for="file in source.importedFiles" :key="file"><a :href="`#path=${file}`">{{ file }}</a></li>
      </ul>
    </details>
    <nav class="other-files" aria-label="Annotated files">
      <a :href="withBase('/reading/specification.html')">All annotated files</a>
      <a v-if="source.next" :href="`#path=${source.next.path}`">Next: {{ source.next.title }}</a>
    </nav>
  </div>
</template>

<style>
.file-outline {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 8px 16px;
  padding: 12px 16px;
  border: 1px solid var(--vp-c-divider);
  border-radius: 8px;
  font-size: 14px;
}

.file-outline div {
  display: flex;
  flex-wrap: wrap;
  gap: 2px 16px;
}

.vp-doc .annotated h2 {
  margin: 32px 0 12px;
  padding: 0;
  border: 0;
}

.vp-doc .annotated h3 {
  grid-column: 1 / -1;
  margin-top: 16px;
  scroll-margin-top: calc(var(--vp-nav-height) + 16px);
}

.vp-doc .annotated td p {
  margin: 0;
  line-height: inherit;
}

.annotated :is(section, .other-files) {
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

.annotated .other-files {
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

/* In a narrower window, the list of files leaves no room for a sentence beside a long line of code. */
@media (min-width: 1600px) {
  .annotated section {
    display: grid;
    grid-template-columns: minmax(0, 26fr) minmax(0, 74fr);
    column-gap: 24px;
  }
}
</style>
