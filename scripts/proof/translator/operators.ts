/** JavaScript's operators. An operand that JavaScript would convert to another type is refused. */
import { encodeText, equals, not, type Term } from './terms.ts';
import {
  boolean,
  boundOf,
  isNullish,
  isPrimitive,
  number,
  type Plain,
  type Primitive,
  refuse,
  termOf,
  type Value,
} from './values.ts';

export function isTruthy(value: Plain): Term {
  if (value.kind === 'limit') refuse('a number that may be Infinity as a condition');
  if (value.kind === 'boolean') return value.term;
  if (value.kind === 'number') return not(equals(value.term, '0'));
  if (value.kind === 'string') return not(equals(value.term, encodeText('')));
  return `${!isNullish(value)}`;
}

export function isIdentical(left: Plain, right: Plain): Term {
  if (isNullish(left) || isNullish(right)) return `${left.kind === right.kind}`;
  if (!isPrimitive(left) || !isPrimitive(right)) refuse('a comparison of objects');
  return left.kind === right.kind ? equals(left.term, right.term) : 'false';
}

export function applyOperator(operator: string, left: Plain, right: Plain): Primitive {
  switch (operator) {
    case '===':
      return boolean(isIdentical(left, right));
    case '!==':
      return boolean(not(isIdentical(left, right)));
    case '<':
    case '<=':
    case '>':
    case '>=': {
      if ((left.kind === 'limit') !== (right.kind === 'limit'))
        return applyOperator(operator, boundOf(left) as Plain, boundOf(right) as Plain);
      const kind = left.kind === 'string' ? 'string' : 'number';
      return boolean(`(${operator} ${termOf(left, kind)} ${termOf(right, kind)})`);
    }
    case '+':
    case '-': {
      const result = `(${operator} ${termOf(left, 'number')} ${termOf(right, 'number')})`;
      const isExact = operator === '-' && [left, right].every((each) => isPrimitive(each) && each.isNatural);
      return number(isExact ? result : `(rounded ${result})`);
    }
    default:
      return refuse(`the operator ${operator}`);
  }
}

export function call(callee: Value, ...args: Value[]): Value {
  return callee.kind === 'function' ? callee.call(...args) : refuse(`a call of ${callee.kind}`);
}
