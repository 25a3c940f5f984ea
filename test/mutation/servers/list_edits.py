"""Prints every small mechanical edit of a Python file as JSON: a list of objects with `name` and the edited `source`."""

import ast
import collections
import json
import sys

COMPARISONS = {
    ast.Lt: ["<=", ">"],
    ast.Gt: [">=", "<"],
    ast.GtE: [">", "==", "<="],
    ast.Eq: ["!=", ">=", "<="],
    ast.NotEq: ["==", ">", "<"],
    ast.In: ["not in"],
}


def is_switch(node):
    """Whether a node only serves the example's switch MISTAKE, which is off."""
    return isinstance(node, ast.Compare) and ast.unparse(node.left) == "MISTAKE"


def is_dispatch(node):
    """Whether a comparison only selects the handler of an event, and so is no rule of Raft."""
    return ast.unparse(node.left).endswith("['type']")


def list_replacements(node):
    show = ast.unparse
    match node:
        case ast.Compare(left=left, ops=[operator], comparators=[right]) if not is_switch(node) and not is_dispatch(node):
            # Names and roles have no meaningful order.
            is_text = isinstance(getattr(right, "value", None), str) or show(left) == "each"
            others = COMPARISONS[type(operator)][: 1 if is_text else None]
            return [f"{show(left)} {other} {show(right)}" for other in others] + ["True", "False"]
        case ast.BoolOp(op=operator, values=values) if not any(map(is_switch, values)):
            word, other = (" and ", " or ") if isinstance(operator, ast.And) else (" or ", " and ")
            # Replacing a comparison by True or False drops it already.
            dropped = [each for each in values if not isinstance(each, ast.Compare)]
            kept = [word.join(show(each) for each in values if each is not one) for one in dropped]
            return [other.join(map(show, values)), *kept]
        case ast.BinOp(left=left, op=ast.Add() | ast.Sub(), right=ast.Constant()):
            return [show(left)]
        case ast.Constant(value=bool(value)):
            return [str(not value)]
        case ast.Constant(value=int(value)):
            return [str(value + 1)]
        case ast.Call(func=ast.Name(id="min" | "max" as name), args=[first, second]):
            return [f"{'max' if name == 'min' else 'min'}({show(first)}, {show(second)})", show(first), show(second)]
        case ast.Delete() | ast.AugAssign() | ast.Expr(value=ast.Call()) | ast.Assign(targets=[ast.Subscript()]):
            return ["pass"]
        case ast.Assign(targets=[ast.Name(id="server")]):
            return ["pass"]
        case ast.Return(value=ast.Tuple(elts=[state, ast.List(elts=[_]) | ast.ListComp()])):
            return [f"return {show(state)}, []"]
    return []


def walk(node):
    """Yields the nodes in the order of the source, without the branches that a MISTAKE switches on."""
    if isinstance(node, ast.If) and is_switch(node.test):
        return
    yield node
    is_switched = isinstance(node, ast.IfExp) and is_switch(node.test)
    for child in [node.orelse] if is_switched else ast.iter_child_nodes(node):
        yield from walk(child)


def list_edits(source):
    lines = source.splitlines(keepends=True)
    counts = collections.Counter()
    for function in ast.parse(source).body:
        for node in walk(function) if isinstance(function, ast.FunctionDef) else []:
            for replacement in list_replacements(node):
                name = f"{function.name}: {ast.unparse(node)} => {replacement}"
                counts[name] += 1
                before = "".join(lines[: node.lineno - 1]) + lines[node.lineno - 1][: node.col_offset]
                after = lines[node.end_lineno - 1][node.end_col_offset :] + "".join(lines[node.end_lineno :])
                text = replacement if isinstance(node, ast.stmt) else f"({replacement})"
                yield {"name": name + (f" #{counts[name]}" if counts[name] > 1 else ""), "source": before + text + after}


with open(sys.argv[1], encoding="utf-8") as file:
    print(json.dumps(list(list_edits(file.read()))))
