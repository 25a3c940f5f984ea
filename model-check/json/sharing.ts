import {
  addField,
  assertValue,
  freezeCollection,
  freezeWithFrozenParts,
  hasOwnKey,
  isDeepFrozen,
  isPlainObject,
} from './canonical.ts';
import { type Collection, copyCollection, isCollection, isMap } from './collections.ts';
import { isSameJson } from './equality.ts';
import { listPresentKeys, storedOrders } from './key-order.ts';

type Fields = Record<string, unknown>;

/**
 * Returns a deeply frozen copy of a value. A step changes few parts of a large record, so the copy shares every part
 * that is equal to the part of `like` in the same place, and is `like` itself if all parts are. No object occurs twice
 * in the copy, where `===` could notice the sharing.
 *
 * @param like an earlier result of this function
 * @param keepsOrder whether the records keep the order of their keys, instead of getting the stored order
 * @throws TypeError if the argument is no value
 */
export function freezeLike<T>(value: T, like?: unknown, keepsOrder = false): T {
  try {
    return freezePart(value, like, keepsOrder);
  } catch (error) {
    // Only the whole value knows the path of the part that is at fault.
    assertValue(value);
    throw error;
  }
}

function freezePart<T>(value: T, like: unknown, keepsOrder: boolean): T {
  if (value === like && value !== undefined) return like as T;
  if (typeof value !== 'object' || value === null) {
    assertValue(value);
    // JSON has no negative zero.
    return (value === 0 ? 0 : value) as T;
  }
  if (Array.isArray(value)) return freezeList(value, Array.isArray(like) ? like : undefined, keepsOrder) as T;
  if (!isPlainObject(value)) {
    assertValue(value);
    if (isSameJson(value, like)) return like as T;
    const likeMap = isCollection(like) && isMap(like) ? like : undefined;
    return freezeCollection(
      copyCollection(value as object as Collection, (part, key) =>
        freezePart(part, likeMap?.get(key), keepsOrder),
      ),
    ) as T;
  }
  const isLikeRecord = isDeepFrozen(like) && isPlainObject(like);
  return freezeRecord(value as Fields, isLikeRecord ? (like as Fields) : undefined, keepsOrder) as T;
}

function freezeList(
  list: readonly unknown[],
  like: readonly unknown[] | undefined,
  keepsOrder: boolean,
): unknown {
  const { length } = list;
  // `assertValue` refuses a gap, and an empty list that was taken for a map.
  if (length === 0) assertValue(list);
  const copy = new Array<unknown>(length);
  let isSame = like?.length === length;
  for (let index = 0; index < length; index++) {
    const element = list[index];
    if (element === undefined) assertValue(list);
    const old = like && index < like.length ? like[index] : undefined;
    copy[index] = freezePart(element, old, keepsOrder);
    isSame &&= copy[index] === old;
  }
  return isSame ? like : freezeWithFrozenParts(copy);
}

function freezeRecord(record: Fields, like: Fields | undefined, keepsOrder: boolean): unknown {
  if (like && isSameJson(record, like)) return like;
  const copy: Fields = {};
  const keys = listPresentKeys(record);
  for (const key of keepsOrder ? keys : storedOrders.arrange(keys)) {
    const old = like && hasOwnKey.call(like, key) ? like[key] : undefined;
    addField(copy, key, freezePart(record[key], old, keepsOrder));
  }
  return freezeWithFrozenParts(copy);
}
