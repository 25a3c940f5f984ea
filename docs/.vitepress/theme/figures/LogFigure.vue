<script setup lang="ts">
import { logScenes, SLOTS } from '../../site/figures/log.ts';
import RunPlayer from '../RunPlayer.vue';

const frames = [...logScenes()];

/** Blue and orange stand for Ann and Bo, so the leaders get other colors. */
const HUE_BY_LEADER: Readonly<Record<string, string>> = { p1: 'of-none', p2: 'of-p3' };
</script>

<template>
  <section class="figure" aria-label="Phase 1 once for the whole log">
    <RunPlayer v-slot="{ frame }" :frames :still="-2" autoplay>
      <table aria-label="Votes by server and slot">
        <tbody>
          <tr><th scope="col">Slot</th><th v-for="slot in SLOTS" :key="slot" scope="col">{{ slot }}</th></tr>
          <tr>
            <td :colspan="frame.promise.first" />
            <td :colspan="SLOTS.length + 1 - frame.promise.first" :class="['covered', HUE_BY_LEADER[frame.promise.leader]]">one promise →</td>
          </tr>
          <tr v-for="{ id, note, votes } in frame.rows" :key="id" :class="note">
            <th scope="row"><span class="wide-only">Server </span>{{ id.slice(1) }}<small>{{ note }}</small></th>
            <td v-for="(vote, at) in votes" :key="at" :class="['slot', vote && ['voted', HUE_BY_LEADER[vote.ballot.proposer]]]">{{ vote?.value }}</td>
          </tr>
          <tr><th scope="row">Status</th><td v-for="(state, at) in frame.slots" :key="at" :class="state">{{ state }}</td></tr>
        </tbody>
      </table>
      <div v-for="(trips, label) in { 'Round trips': frame.trips, 'Without a leader': frame.tripsIfAsking }" :key="label" class="trips">
        <span>{{ label }}</span><i v-for="(type, at) in trips" :key="at" :class="type" /><b>{{ trips.length }}</b>
      </div>
    </RunPlayer>
  </section>
  <p>Gray votes are for the ballot of server 1, and green votes for that of server 2. The counters compare the round trips so far with those that the same bookings would take without a leader.</p>
</template>

<style scoped>
.figure table {
  display: table;
  width: 100%;
  margin: 0 0 8px;
  border-collapse: separate;
  border-spacing: 0.6cqi;
  table-layout: fixed;
}

.figure table :is(tr, th, td) {
  height: 26px;
  padding: 0;
  border: 0;
  background: none;
  font-size: clamp(10.5px, 2.1cqi, 15px);
  white-space: nowrap;
  font-weight: 700;
  line-height: 1.2;
  text-align: center;
  transition: none;
}

.figure table th:first-child {
  width: 14%;
  text-align: left;
}

small {
  display: block;
  color: var(--ink);
  font-size: inherit;
}

.figure table .covered {
  padding-left: 1em;
  border: 2px solid var(--hue-line);
  border-right: 0;
  border-radius: 14px 0 0 14px;
  background: var(--hue-wash);
  color: var(--hue-ink);
  text-align: left;
}

.figure table .slot {
  height: 42px;
  border: 1.5px dashed var(--line);
  border-radius: 3px;
}

.figure table .voted {
  border: 0;
  background: var(--hue);
  color: var(--on-hue);
}

.figure table .down .voted {
  background: var(--hue-wash);
  color: var(--hue-ink);
}

.figure table .hole {
  border-radius: 3px;
  background: var(--ink);
  color: var(--paper);
}

.trips {
  display: flex;
  gap: 0.6cqi;
  align-items: center;
  font-size: clamp(12px, 2.2cqi, 15px);
}

.trips span {
  width: 9em;
}

.trips i {
  width: 2.8cqi;
  height: 14px;
  border: 1.5px dashed var(--ink);
  border-radius: 2px;
}

.trips .accept {
  border: 0;
  background: var(--ink);
}

.trips b {
  margin-left: auto;
  font-size: 17px;
}
</style>
