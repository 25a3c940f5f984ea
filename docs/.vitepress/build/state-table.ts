/** Reads the table of a role's state from the schema of that state. */
import ts from 'typescript';
import { declares, parseSource } from '../../../scripts/pages/excerpt.ts';
import type { StateField } from '../site/source.ts';
import { renderComment } from './annotations.ts';
import { findObject, findOrigin, findProperty, findRole } from './declarations.ts';

/** Returns the fields of the state of the role that a file declares, or none if the file has no role. */
export function listStateFields(file: string): StateField[] {
  const role = findRole(parseSource(file));
  if (!role) return [];
  const durable = findObject(findProperty(role, 'durable')!)!;
  return listSchemaFields(file, findProperty(role, 'state')!).map((field) => {
    const name = field.name!.getText();
    const comment = ts.getJSDocCommentsAndTags(field)[0];
    if (!comment) throw new Error(`${field.getSourceFile().fileName}: ${name}: expected a doc comment`);
    return {
      name,
      meaningHtml: renderComment(comment.getText()),
      isDurable: findProperty(durable, name) !== undefined,
    };
  });
}

/** `reference` starts with the name of an object's schema, as in `Replicated.shape`. */
function listSchemaFields(file: string, reference: ts.Expression): ts.ObjectLiteralElementLike[] {
  const [name = ''] = reference.getText().split(/\W/);
  const source = parseSource(file);
  const origin = findOrigin(source, name);
  if (origin !== file) return listSchemaFields(origin, reference);
  const declaration = source.statements.find((statement) => declares(statement, name));
  const shape = declaration && findObject(declaration);
  if (!shape) throw new Error(`${file}: ${name}: expected the schema of an object`);
  return shape.properties.flatMap((field) =>
    ts.isSpreadAssignment(field) ? listSchemaFields(file, field.expression) : field,
  );
}
