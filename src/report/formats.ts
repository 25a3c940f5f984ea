import type { Report, SimulationReport } from '../../model-check/index.ts';

export const isWalkReport = (report: Report | SimulationReport): report is SimulationReport =>
  report.format === 'synod-simulation/1';
