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

type Fields = Record<string, unknown>;

/**
 * Returns a deeply frozen copy of a value. A step changes few parts of a large record, so the copy shares every part
 * that is equal to the part of `like` in the same place, and is `like` itself if all parts are. No object occurs twice
 * in the copy, where `===` could notice the sharing.
 *
 * @param like an earlier result of this function
 * @throws TypeError if the argument is no value
 */
export function freezeLike<T>(value: T, like?: unknown): T {
  try {
    return freezePart(value, like);
  } catch (error) {
    // Only the whole value knows the path of the part that is at fault.
    assertValue(value);
    throw error;
  }
}

function freezePart<T>(value: T, like: unknown): T {
  if (value === like && value !== undefined) return like as T;
  if (typeof value !== 'object' || value === null) {
    assertValue(value);
    // JSON has no negative zero.
    return (value === 0 ? 0 : value) as T;
  }
  if (Array.isArray(value)) return freezeList(value, Array.isArray(like) ? like : undefined) as T;
  if (!isPlainObject(value)) {
    assertValue(value);
    if (isSameJson(value, like)) return like as T;
    const likeMap = isCollection(like) && isMap(like) ? like : undefined;
    return freezeCollection(
      copyCollection(value as object as Collection, (part, key) => freezePart(part, likeMap?.get(key))),
    ) as T;
  }
  const isLikeRecord = isDeepFrozen(like) && isPlainObject(like);
  return freezeRecord(value as Fields, isLikeRecord ? (like as Fields) : undefined) as T;
}

function freezeList(list: readonly unknown[], like: readonly unknown[] | undefined): unknown {
  const { length } = list;
  // `assertValue` refuses a gap, and an empty list that was taken for a map.
  if (length === 0) assertValue(list);
  const copy = new Array<unknown>(length);
  let isSame = like?.length === length;
  for (let index = 0; index < length; index++) {
    const element = list[index];
    if (element === undefined) assertValue(list);
    const old = like && index < like.length ? like[index] : undefined;
    copy[index] = freezePart(element, old);
    isSame &&= copy[index] === old;
  }
  return isSame ? like : freezeWithFrozenParts(copy);
}

function freezeRecord(record: Fields, like: Fields | undefined): unknown {
  if (like && isSameJson(record, like)) return like;
  const copy: Fields = {};
  for (const key in record) {
    const field = record[key];
    if (field === undefined || !hasOwnKey.call(record, key)) continue;
    addField(copy, key, freezePart(field, like && hasOwnKey.call(like, key) ? like[key] : undefined));
  }
  return freezeWithFrozenParts(copy);
}
