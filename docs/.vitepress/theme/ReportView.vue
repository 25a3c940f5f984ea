<script setup lang="ts">
import { computed } from 'vue';
import { nameViolations } from '../../../src/report/caveats.ts';
import type { Answer } from '../site/answer.ts';
import { digits, steps } from '../site/words.ts';
import BoardRun from './figures/BoardRun.vue';
import RunStory from './RunStory.vue';
import VerdictCaveats from './VerdictCaveats.vue';

/** What the checker found. */
const { found, board = false } = defineProps<{ found: Answer; board?: boolean }>();

const report = computed(() => found.report);
const marks = { holds: '✓', violated: '✗', incomplete: '?' } as const;
const words = { holds: 'holds', violated: 'violated', incomplete: 'not decided' } as const;
</script>

<template>
  <div class="report">
    <p :class="['verdict', report.verdict]">
      <template v-if="report.verdict === 'holds'"><strong>✓ Holds</strong> in every reachable state</template>
      <template v-else-if="report.verdict === 'violated'"><strong>✗ Violated:</strong> {{ nameViolations(report).join(', ') }}</template>
      <template v-else-if="report.failedByWarnings"><strong>? Incomplete:</strong> no property is violated, but the check has warnings.</template>
      <template v-else><strong>? Incomplete:</strong> stopped by {{ report.stopped }}. No violation
        {{ found.caveats.extent }}.</template>
    </p>
    <p class="counts">
      <span class="states">{{ digits(report.distinctStates) }}</span> distinct states,
      <span class="transitions">{{ digits(report.transitions) }}</span> transitions,
      {{ report.frontier > 0 ? 'explored to depth' : 'diameter' }} <span class="depth">{{ report.diameter }}</span>;
      <span class="questions">{{ digits(report.questions) }}</span> transition-function calls;
      {{ report.seconds.toFixed(1) }} s
    </p>
    <p v-for="line in found.caveats.search" :key="line" class="search-note">{{ line }}</p>
    <VerdictCaveats :caveats="found.caveats" />
    <div v-if="found.broken" class="counterexample">
      <p>
        <strong>{{ found.broken.property }}</strong> is violated in {{ steps(found.broken.steps.length) }}{{ found.caveats.minimality }}.
        <em>{{ found.broken.statement }}</em>
      </p>
      <p v-if="found.caveats.cycle" class="doubt">{{ found.caveats.cycle }}</p>
      <BoardRun v-if="board && found.broken.board" :board="found.broken.board" />
      <RunStory v-else :story="found.broken" />
    </div>
    <details>
      <summary>Properties and coverage goals</summary>
      <ul class="marked">
        <li v-for="each in report.properties" :key="each.name" :class="each.notApplicable ? 'silent' : each.verdict">
          <span class="mark" aria-hidden="true">{{ each.notApplicable ? '–' : marks[each.verdict] }}</span>
          <strong>{{ each.name }}</strong>
          {{ each.notApplicable ? 'is not applicable' : words[each.verdict] }}<template
            v-if="each.length !== undefined"> in {{ steps(each.length) }}</template><template
            v-if="each.notApplicable">: {{ each.notApplicable }}</template><template
            v-if="each.outOfReach && each.outOfReach.states > 0"> (out of reach from {{ digits(each.outOfReach.states) }}
            states, of which {{ digits(each.outOfReach.exempt) }} are exempt)</template>.
          <span class="statement">{{ each.statement }}</span>
        </li>
      </ul>
      <ul v-if="report.reached.length > 0" class="marked">
        <li v-for="each in report.reached" :key="each.name"
          :class="each.reached ? 'holds' : each.notApplicable ? 'silent' : 'incomplete'">
          <span class="mark" aria-hidden="true">{{ each.reached ? '✓' : each.notApplicable ? '–' : '?' }}</span>
          <strong>{{ each.name }}</strong>
          <template v-if="each.reached"> reached after {{ steps(each.length) }}.</template>
          <template v-else-if="each.notApplicable"> not applicable: {{ each.notApplicable }}.</template>
          <template v-else> not reached{{ report.frontier > 0 ? ' so far' : '' }}.</template>
          <span class="statement">{{ each.statement }}</span>
        </li>
      </ul>
    </details>
  </div>
</template>
