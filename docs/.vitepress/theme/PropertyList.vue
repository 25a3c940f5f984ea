<script setup lang="ts">
import type { Moment } from '../../../src/runs/stepping.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';

/** Lists properties with their statements, and marks those that are violated at a moment of a run. */
defineProps<{ properties: AnySystem['properties']; violations: Moment['violations'] }>();
</script>

<template>
  <ul class="marked">
    <li v-for="{ name, statement, alwaysReachable } in properties" :key="name"
      :class="violations[name] ? 'violated' : alwaysReachable ? 'silent' : 'holds'">
      <span class="mark" aria-hidden="true">{{ violations[name] ? '✗' : alwaysReachable ? '–' : '✓' }}</span>
      <strong>{{ name }}</strong>
      <template v-if="alwaysReachable"> is about all that can follow, which is not checked here</template>
      <template v-if="violations[name]"> is violated: {{ violations[name] }}</template>
      <span class="statement">{{ statement }}</span>
    </li>
  </ul>
</template>
