/** `synod/node`: the exports of the package synod-store. */
import type * as Store from 'synod-store';
import { loadStore } from './store-package.ts';
import { assertCurrentBuild } from './support/stale-build.ts';

assertCurrentBuild(import.meta.url);
const store = loadStore<typeof Store>('synod-store');

export type * from 'synod-store';
export type RequestError = Store.RequestError;
export type StorageError = Store.StorageError;

export const startNode: typeof Store.startNode = store.startNode;
export const backup: typeof Store.backup = store.backup;
export const RequestError: typeof Store.RequestError = store.RequestError;
export const StorageError: typeof Store.StorageError = store.StorageError;
