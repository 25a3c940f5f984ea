<script setup lang="ts">
import { computed } from 'vue';
import type { Moment } from '../../../src/runs/stepping.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';
import { statusOf } from '../site/status.ts';

/** Lists properties with their statements, and marks those that are violated at a moment of a run. */
const { properties, violations } = defineProps<{
  properties: AnySystem['properties'];
  violations: Moment['violations'];
}>();

const rows = computed(() =>
  properties.map((property) => ({
    ...statusOf(property, violations),
    name: property.name,
    statement: property.statement,
  })),
);
</script>

<template>
  <ul class="marked">
    <li v-for="{ name, statement, tone, mark, remark } in rows" :key="name" :class="tone">
      <span class="mark" aria-hidden="true">{{ mark }}</span>
      <strong>{{ name }}</strong> {{ remark }}
      <span class="statement">{{ statement }}</span>
    </li>
  </ul>
</template>
