/** Quotes a declaration as its source writes it, without its implementation. */
import ts from 'typescript';

export interface Quotation {
  readonly code: string;
  /** The nodes whose text is in `code`. The names in these nodes are the ones that a reader may look up. */
  readonly nodes: readonly ts.Node[];
}

const dropModifiers = (code: string): string => code.replace(/^(export )?(async )?/, '');
const textBefore = (node: ts.Node, end: number): string =>
  node.getSourceFile().text.slice(node.getStart(), end);

export const readComment = (symbol: ts.Symbol, checker: ts.TypeChecker): string =>
  ts.displayPartsToString(symbol.getDocumentationComment(checker));

export function quoteDeclaration(node: ts.Declaration, checker: ts.TypeChecker): Quotation {
  if (ts.isFunctionDeclaration(node)) return quoteSignature(`function ${node.name?.text}`, node, checker);
  if (ts.isClassDeclaration(node)) return quoteClass(node, checker);
  if (!ts.isVariableDeclaration(node)) return { code: dropModifiers(node.getText()), nodes: [node] };
  const { name, type, initializer } = node;
  if (type) return { code: `const ${name.getText()}: ${type.getText()};`, nodes: [type] };
  if (initializer && ts.isArrowFunction(initializer))
    return quoteSignature(`function ${name.getText()}`, initializer, checker);
  // A schema has no annotation, and its definition is easier to read than its inferred type.
  return { code: `const ${node.getText()};`, nodes: [node] };
}

function quoteSignature(name: string, node: ts.SignatureDeclaration, checker: ts.TypeChecker): Quotation {
  const { typeParameters, parameters } = node;
  const closing = node.getChildren().find(({ kind }) => kind === ts.SyntaxKind.CloseParenToken)!;
  // The position of a list is just after its opening bracket.
  const head = node.getSourceFile().text.slice((typeParameters ?? parameters).pos - 1, closing.end);
  const nodes = [...(typeParameters ?? []), ...parameters];
  if (ts.isConstructorDeclaration(node)) return { code: `${name}${head};`, nodes };
  const result = quoteResult(node, checker);
  return { code: `${name}${head}: ${result.code};`, nodes: [...nodes, ...result.nodes] };
}

function quoteResult(node: ts.SignatureDeclaration, checker: ts.TypeChecker): Quotation {
  if (node.type) return { code: node.type.getText(), nodes: [node.type] };
  const type = checker.getSignatureFromDeclaration(node)!.getReturnType();
  const signaturesOf = (member: ts.Symbol) => checker.getTypeOfSymbol(member).getCallSignatures();
  const members = type.getProperties();
  const isLiteral = Boolean(type.symbol?.flags & ts.SymbolFlags.ObjectLiteral);
  if (!isLiteral || members.some((member) => signaturesOf(member).length === 0))
    return { code: checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation), nodes: [] };
  // An object of functions, as `protocol` returns it, is shown with the comment and the signature of each function.
  return enclose(
    '{',
    members.flatMap((member) => [
      ...member.declarations!.flatMap(quoteComments),
      ...signaturesOf(member).map((signature) =>
        quoteSignature(member.name, signature.getDeclaration(), checker),
      ),
    ]),
  );
}

function quoteClass(node: ts.ClassDeclaration, checker: ts.TypeChecker): Quotation {
  const isPublic = (member: ts.ClassElement) =>
    !(ts.getCombinedModifierFlags(member) & ts.ModifierFlags.NonPublicAccessibilityModifier) &&
    !(member.name && ts.isPrivateIdentifier(member.name));
  const quoteMember = (member: ts.ClassElement): Quotation => {
    if (!ts.isFunctionLike(member)) return { code: member.getText(), nodes: [member] };
    const name = member.name ? dropModifiers(textBefore(member, member.name.end)) : 'constructor';
    return quoteSignature(name, member, checker);
  };
  const members = node.members
    .filter(isPublic)
    .flatMap((member) => [...quoteComments(member), quoteMember(member)]);
  return enclose(dropModifiers(textBefore(node, node.members.pos)), members);
}

export const quoteComments = (node: ts.Node): Quotation[] =>
  ts.getJSDocCommentsAndTags(node).map((comment) => ({ code: comment.getText(), nodes: [] }));

function enclose(opening: string, members: readonly Quotation[]): Quotation {
  // The members come from different depths of their files. A member's last line shows its former indentation.
  const lines = members.map(({ code }) => {
    const indentation = /\n((?: {2})*).*$/.exec(code)?.[1] ?? '';
    return `  ${code.replaceAll(`\n${indentation}`, '\n  ')}`;
  });
  return { code: [opening, ...lines, '}'].join('\n'), nodes: members.flatMap(({ nodes }) => nodes) };
}
