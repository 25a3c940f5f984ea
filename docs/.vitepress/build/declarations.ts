/** Finds declarations and properties in the syntax trees of the specification. */
import { posix } from 'node:path';
import ts from 'typescript';

/** Returns the path of the file from which `source` imports a name, or its own path if the name is not imported. */
export function findOrigin(source: ts.SourceFile, name: string): string {
  const specifier = source.statements
    .filter(ts.isImportDeclaration)
    .find(({ importClause }) => importClause?.getText().split(/\W+/).includes(name))?.moduleSpecifier;
  return specifier
    ? posix.join(source.fileName, '..', (specifier as ts.StringLiteral).text)
    : source.fileName;
}

export function findProperty(object: ts.ObjectLiteralExpression, name: string): ts.Expression | undefined {
  return object.properties
    .filter(ts.isPropertyAssignment)
    .find((property) => property.name.getText().replaceAll("'", '') === name)?.initializer;
}

/** Returns the first object literal within a node that has the property `required`, if that is given. */
export function findObject(node: ts.Node, required?: string): ts.ObjectLiteralExpression | undefined {
  if (ts.isObjectLiteralExpression(node) && (!required || findProperty(node, required))) return node;
  return ts.forEachChild(node, (child) => findObject(child, required));
}

export const findRole = (node: ts.Node) => findObject(node, 'rules');

/** Returns whether a statement declares a rule, or a function that returns a rule. */
export function declaresRule(statement: ts.Statement): boolean {
  if (!ts.isVariableStatement(statement)) return false;
  return statement.declarationList.declarations.some(({ type, initializer }) => {
    const returnType = initializer && ts.isArrowFunction(initializer) ? initializer.type : undefined;
    return (type ?? returnType)?.getText().endsWith('Rule');
  });
}
