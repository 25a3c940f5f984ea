<script setup lang="ts">
import { nextTick, onBeforeUnmount, onMounted, shallowRef, useTemplateRef, watch } from 'vue';
import type { Cause } from '../../../src/runs/link.ts';
import { truncateText } from '../../../src/support/brief.ts';
import { escapeInvisible } from '../../../src/support/escape.ts';
import type { Story } from '../site/story.ts';
import { sizeOf, x } from '../site/wires.ts';
import RunDiagram from './RunDiagram.vue';

/** The explorer's run: the diagram, and the whole text of each step next to its row if there is room. */
const { story, causes = [] } = defineProps<{ story: Story; causes?: readonly Cause[] | undefined }>();
const at = defineModel<number>({ required: true });

/** The texts come from a link, which anybody can write. */
const listCauses = (number: number) =>
  causes.filter(({ step }) => step === number).map(({ text }) => escapeInvisible(truncateText(text, 1000)));

const pane = useTemplateRef<HTMLElement>('pane');
const list = useTemplateRef<HTMLElement>('list');
const rowHeights = shallowRef<readonly number[]>([]);

/** Gives each row of the diagram the height of its text, and scrolls the pane, not the page, to the selected step. */
async function align() {
  if (!pane.value || !list.value) return;
  const isBesideDiagram = list.value.offsetLeft > 0;
  rowHeights.value = isBesideDiagram
    ? [...list.value.children].map((item) => item.getBoundingClientRect().height)
    : [];
  await nextTick();
  const row = pane.value?.querySelector('.step.now .row')?.getBoundingClientRect();
  if (!row) return;
  const { top, height } = pane.value.getBoundingClientRect();
  const isAtEnd = at.value === story.steps.length;
  // The last step goes to the bottom edge, so that the pane shows as much as possible of the diagram.
  pane.value.scrollTop += row.bottom - top - (isAtEnd ? height - 16 : height / 2);
}

watch([at, () => story], align, { flush: 'post' });
onMounted(() => {
  const observer = new ResizeObserver(() => requestAnimationFrame(align));
  observer.observe(list.value as HTMLElement);
  onBeforeUnmount(() => observer.disconnect());
});
</script>

<template>
  <div ref="pane" :class="['rows', { stacked: rowHeights.length === 0 }]">
    <div class="diagram" :style="{ flexBasis: `${sizeOf(story).width}px` }">
      <svg class="run-diagram names" :viewBox="`0 0 ${sizeOf(story).width} 24`" aria-hidden="true">
        <g class="lane"><text v-for="lane in story.lanes" :key="lane" :x="x(story, lane)" y="16" text-anchor="middle">{{ lane }}</text></g>
      </svg>
      <RunDiagram :story :at :row-heights @select="at = $event" />
    </div>
    <ol ref="list">
      <li v-for="{ number, text } in story.steps" :key="number" :class="{ later: number > at, now: number === at }">
        <button type="button" class="plain" @click="at = number">{{ text }}<strong v-for="cause in listCauses(number)" :key="cause" class="cause">◀ Cause: {{ cause }}</strong></button>
      </li>
    </ol>
  </div>
</template>

<style scoped>
.rows {
  position: relative;
  display: flex;
  flex-wrap: wrap;
  align-content: start;
  align-items: start;
  max-height: 70vh;
  overflow-y: auto;
}

/* If the list is below the diagram, one pane could not show the selected step in both. */
.rows.stacked {
  flex-shrink: 0;
  max-height: none;
}

.diagram {
  display: grid;
  flex: 0 1 auto;
  align-items: start;
}

.diagram > svg {
  grid-area: 1 / 1;
}

/* A copy of the diagram's header stays in view while the pane scrolls. */
.names {
  position: sticky;
  top: 0;
  z-index: 1;
  background: var(--paper);
}

/* The padding is the height of the diagram's header. */
.rows ol {
  flex: 1 1 200px;
  min-width: 0;
  margin: 0;
  padding: 30px 0 0;
  list-style: none;
  counter-reset: step;
}

.rows ol li {
  display: flex;
  align-items: center;
  min-height: 30px;
  margin: 0;
  border-top: 1px solid var(--vp-c-divider);
  counter-increment: step;
}

.rows li .plain {
  padding: 3px 6px;
  border: 0;
  background: none;
  font-size: 13px;
  line-height: 17px;
  text-align: left;
}

.plain::before {
  color: var(--vp-c-text-2);
  content: counter(step) ". ";
}

.cause {
  display: block;
  margin: 4px 0;
  padding-left: 6px;
  border-left: 3px solid var(--broken);
  color: var(--vp-c-text-1);
  overflow-wrap: anywhere;
}

li.now {
  background: var(--vp-c-brand-soft);
}

li.now .plain::before {
  color: inherit;
}

.rows li.later .plain {
  color: var(--vp-c-text-2);
}
</style>
