import { rows, testProtocols } from './protocols.ts';

testProtocols(rows.filter(({ states }) => states > 100_000));
