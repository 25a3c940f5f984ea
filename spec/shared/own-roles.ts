/** Keeps a system from holding with a role of the user that never runs. */

/**
 * @param bounds the bounds as the user has given them, in which `learners` counts the role `learner`
 * @param optional the roles that the default bounds leave out
 * @throws TypeError if a role has an unknown name, or is the user's own and the bounds do not mention its actors
 */
export function refuseUnusedRoles<Roles extends object>(
  caller: string,
  roles: Roles,
  builtIn: Roles,
  bounds: object,
  optional: readonly (keyof Roles & string)[],
): void {
  const names = Object.keys(builtIn);
  // A flag, such as `acceptorWritesBehind`, is no role.
  const [unknown] = Object.entries(roles).find(([name, role]) => role?.rules && !names.includes(name)) ?? [];
  if (unknown) throw new TypeError(`${caller}: the role "${unknown}": expected one of ${names.join(', ')}`);
  for (const name of optional) {
    if (!roles[name] || roles[name] === builtIn[name] || Reflect.get(bounds, `${name}s`) !== undefined)
      continue;
    throw new TypeError(
      `${caller}: the default bounds have no ${name}, so yours would never run; set ${name}s`,
    );
  }
}
