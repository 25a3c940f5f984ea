/** Reads what JavaScript itself hides, such as the variables of a closure, through Node's inspector. */
import type { Runtime, Session } from 'node:inspector';
import { getNodeModule } from './node-module.ts';

/** The key under which the inspector finds the list that carries values between the protocol and this module. */
const BOX = 'synod.inspectionBox';

export type Internals = readonly (readonly [name: string, value: unknown])[];

/** Opening a session changes nothing in the process. Enabling the debugger would, so that domain is not used. */
export class Inspection {
  private readonly session: Session;
  private readonly box: unknown[] = [];
  private readonly boxId: string;

  /** Returns undefined in a browser, and where Node lacks the inspector or denies access to it. */
  static open(): Inspection | undefined {
    try {
      return new Inspection();
    } catch {
      return undefined;
    }
  }

  private constructor() {
    const inspector = getNodeModule('node:inspector');
    this.session = new inspector.Session();
    this.session.connect();
    // Under Jest, this module has another global object than the inspector's context, but the same modules of Node.
    Reflect.set(inspector, Symbol.for(BOX), this.box);
    const expression = `process.getBuiltinModule('node:inspector')[Symbol.for('${BOX}')]`;
    this.boxId = this.post<Runtime.EvaluateReturnType>('Runtime.evaluate', { expression }).result.objectId!;
    Reflect.deleteProperty(inspector, Symbol.for(BOX));
  }

  close(): void {
    this.session.disconnect();
  }

  /** Returns the internal slots of each object, such as `[[Scopes]]` or `[[Target]]`, and its private fields. */
  readInternals(objects: readonly object[]): Internals[] {
    if (objects.length === 0) return [];
    const { box } = this;
    for (const object of objects) box.push(object);
    const described = this.getProperties(this.boxId)
      .result.slice(0, objects.length)
      .map(({ value }) => {
        const { internalProperties = [], privateProperties = [] } = this.getProperties(value!.objectId!);
        return [...internalProperties, ...privateProperties].filter(
          ({ name }) => name !== '[[Prototype]]' && name !== '[[FunctionLocation]]',
        );
      });
    box.length = 0;
    this.post('Runtime.callFunctionOn', {
      objectId: this.boxId,
      functionDeclaration: 'function (...values) { this.push(...values); }',
      arguments: described
        .flat()
        .map(({ value: { objectId, value, unserializableValue } = { type: 'undefined' } }) => ({
          objectId,
          value,
          unserializableValue,
        })),
    });
    const values = box.splice(0).values();
    return described.map((internals) => internals.map(({ name }) => [name, values.next().value]));
  }

  private getProperties(objectId: string) {
    return this.post<
      Runtime.GetPropertiesReturnType & { privateProperties?: Runtime.InternalPropertyDescriptor[] }
    >('Runtime.getProperties', { objectId, ownProperties: true });
  }

  /** A session of the inspected thread itself responds before `post` returns. */
  private post<Result>(method: string, parameters: object): Result {
    let response: { error: Error | null; result: unknown } | undefined;
    this.session.post(method, parameters, (error, result) => {
      response = { error, result };
    });
    if (!response || response.error) throw response?.error ?? new Error(`${method}: no response`);
    return response.result as Result;
  }
}
