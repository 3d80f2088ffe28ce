// The types that the modules of this folder share, and the globals of the scripts that they load.

declare var Prova: Workbench.Loader & {
  Storage(hooks: {
    onChange(change: { name: string; text: string | null; conflict: boolean }): void;
    onAside(name: string): void;
    onFailure(failed: boolean): void;
  }): Page.Storage;
  /** Filled by `tasks-NN.js`. */
  tasks?: Page.Task[];
  editorTools: {
    view(parent: HTMLElement): Page.EditorView;
    state(options: {
      name: string;
      text: string;
      readonly: boolean;
      lint(doc: Page.Doc): Promise<object[]>;
      onSave(): void;
      onChange(): void;
    }): Page.EditorView["state"];
  };
};

declare namespace Page {
  type Child = Node | string | false | null | undefined;
  type Tab = "cluster" | "shell" | "editor" | "objects";
  type Task = Pick<Workbench.Exercise, "id" | "title" | "chapter" | "minutes" | "form" | "task" | "questions">;
  type Parts = Required<Omit<Workbench.Response, "error" | "writes" | "events" | "wake">>;
  type Events = { [E in Workbench.Event as E["do"]]: E };
  /** The parts and events of a response, and what the modules tell each other. */
  type Topics = Parts & Events & { started: null; asked: null; opening: boolean; layout: null; file: string; draft: null; submit: null; finishEdit: (() => void) | null; failure: string };

  interface Storage { files: Map<string, string>; write(writes: Record<string, string | null>): void; isAtRisk(): boolean }
  /** A typed text that no file holds. `base` is the text that a command had opened. */
  interface Unsaved { name: string; label: string; text: string; base?: string }
  /** The text for which a command waits, its changed copy, and the key under which that is stored. */
  interface Edit extends Workbench.File { unsaved: Unsaved; key: string }
  interface Doc { lines: number; line(number: number): { from: number; text: string }; toString(): string }
  interface EditorView { state: { doc: Doc }; setState(state: EditorView["state"]): void; focus(): void; scrollDOM: HTMLElement }
  /** An input for the answer to a question. `value` is empty while there is no answer. */
  interface Field { node: HTMLElement; value(): string }
}
