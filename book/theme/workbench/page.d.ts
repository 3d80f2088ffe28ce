// The types that the modules of this folder share, and the globals of the scripts that they load.

declare var Prova: Workbench.Loader & {
  /** Set by `my-work.js`. */
  myWork(action: "list" | "export" | "import"): Promise<unknown>;
  /** Imports texts by their names in the workspace. Gives whether the engine has answered. Set by `my-work.js` and the dashboard. */
  importTexts?(texts: [string, string][]): Promise<boolean>;
  /** Whether this page shares its storage with no other. */
  hasOwnStorage?: boolean;
  /** The modules that have run. */
  modules: { workspace?: typeof import("./workspace.js") };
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
    zipSync(entries: object): Uint8Array<ArrayBuffer>;
    unzipSync(archive: Uint8Array, options: object): Record<string, Uint8Array<ArrayBuffer>>;
  };
};

declare namespace Page {
  type Child = Node | string | false | null | undefined;
  type Tab = "cluster" | "shell" | "editor" | "objects";
  type Task = Pick<Workbench.Exercise, "id" | "title" | "chapter" | "minutes" | "form" | "task" | "questions">;
  type Parts = Required<Omit<Workbench.Response, "error" | "writes" | "events" | "wake">>;
  type Events = { [E in Workbench.Event as E["do"]]: E };
  /** The parts and events of a response, and what the modules tell each other. */
  type Topics = Parts & Events & { started: null; asked: null; reading: null; opening: boolean; layout: null; file: string; submit: null; finishEdit: (() => void) | null; failure: string };

  interface WorkspaceListener {
    /** A file has changed other than by the engine's own write. With `conflict`, the engine has to merge it. */
    onChange?(change: { name: string; text: string | null; conflict: boolean }): unknown;
    /** Two tabs have changed one file, and one of the texts is now this kept version. */
    onConflict?(version: string): unknown;
    /** The browser was asked to store something. */
    onStored?(isAtRisk: boolean): unknown;
  }
  /** What Export, Import and the list of the workspace need of a page and its engine. */
  interface Host {
    contents(): Promise<Events["contents"] | undefined>;
    checkExport(): Promise<unknown>;
    /** Gives nothing if the engine has failed. */
    importFiles(files: Workbench.Upload[]): Promise<unknown>;
    restoreExam(version: string): Promise<unknown>;
    tell(text: string): unknown;
    /** The action that opens a file, if the page has one. */
    opener?(name: string): (() => unknown) | undefined;
  }
  /** `refresh` draws the list again, below what there is to say. */
  interface WorkDialog { close(): void; refresh(news?: string): void }
  /** What storage.html sends: all of its entries at first, then each change by another page and each refused write. */
  interface FrameMessage { entries?: Record<string, string> | null; key?: string; value?: string | null; refused?: string }
  /** The file to which a draft applies. */
  type Source = Pick<Workbench.File, "path" | "text" | "given">;
  /** An answer in a form. With `lang`, 0.13.0 has stored it as the field showed it. `checked` marks a submitted answer to a quiz. */
  interface Answer { value: string; lang?: string; checked?: boolean }
  type Options = Pick<Workbench.Question, "input" | "options" | "keys">;
  type Outcome = Pick<Workbench.Exercise, "verdict" | "debrief">;
  /** The kept versions that one reset has made of files and of drafts. */
  interface Reset { versions: string[]; drafts: string[] }
  /** `offset` is the top of the block on the screen, and `open` has the numbers of the open folds. */
  interface Place { section: number; block: number; offset: number; open: number[] }
  /** The text for which a command waits. A changed text is stored in `version`, which last got `kept`. */
  interface Edit extends Workbench.File { typed: string; kept?: string; version?: string }
  interface Doc { lines: number; line(number: number): { from: number; text: string }; toString(): string }
  interface EditorView { state: { doc: Doc }; setState(state: EditorView["state"]): void; focus(): void; scrollDOM: HTMLElement }
  /** An input for the answer to a question. `value` is empty while there is no answer. */
  interface Field { node: HTMLElement; value(): string }
}
