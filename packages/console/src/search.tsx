import { useEffect, useRef, useState } from "preact/hooks";
import { count } from "./format.ts";
import { addressOf, go, usePlace } from "./route.tsx";

/** The delay between the last keystroke and the request. Milliseconds. */
const TYPING_MS = 150;

/** Reads and changes one parameter of the URL, which holds all state of a page. */
export function useParameter(
  name: string,
  resets = "",
): readonly [string, (value: string, isReplacing?: boolean) => void] {
  const { path, query } = usePlace();
  const set = (value: string, isReplacing = true) => {
    // A search calls this after a delay, when other parameters may have changed.
    const current = [...new URLSearchParams(location.search)];
    const others = Object.fromEntries(current.filter(([other]) => other !== resets));
    go(addressOf(path, { ...others, [name]: value }), isReplacing);
  };
  return [query.get(name) ?? "", set];
}

interface SearchProps {
  readonly label: string;
  readonly name?: string;
  /** A parameter that is cleared when this one changes. */
  readonly resets?: string;
}

/** The `/` key focuses it. */
export function Search({ label, name = "q", resets = "" }: SearchProps) {
  const [asked, ask] = useParameter(name, resets);
  const [text, setText] = useState(asked);
  const typed = useRef(asked);
  useEffect(() => {
    // A link or the browser's history changed the parameter.
    if (asked !== typed.current) setText(asked);
    typed.current = asked;
  }, [asked]);
  useEffect(() => {
    if (text === asked) return;
    const timer = setTimeout(() => {
      typed.current = text;
      ask(text);
    }, TYPING_MS);
    return () => clearTimeout(timer);
  }, [text]);
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const isTyping = event.target instanceof HTMLInputElement;
      if (event.key !== "/" || isTyping || document.querySelector("dialog[open]") !== null) return;
      event.preventDefault();
      document.getElementById(`search-${name}`)?.focus();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, [name]);
  return (
    <input
      id={`search-${name}`}
      class="search"
      type="search"
      placeholder={label}
      aria-label={label}
      aria-keyshortcuts="/"
      value={text}
      onInput={(event) => setText(event.currentTarget.value)}
    />
  );
}

interface ChoiceProps {
  readonly name: string;
  readonly label: string;
  /** By the parameter's value. */
  readonly options: Readonly<Record<string, string>>;
}

/** A group of buttons that selects the value of a parameter. */
export function Choice({ name, label, options }: ChoiceProps) {
  const [chosen, choose] = useParameter(name, "from");
  return (
    <fieldset class="choice">
      <legend class="hidden">{label}</legend>
      {Object.entries(options).map(([value, text]) => (
        <button
          key={value}
          type="button"
          aria-pressed={value === chosen}
          onClick={() => choose(value)}
        >
          {text}
        </button>
      ))}
    </fieldset>
  );
}

/** Shows the keys and locks that the SDK keeps for its own use. */
export function InternalToggle({ hidden = 0 }: { readonly hidden?: number | undefined }) {
  const [internal, setInternal] = useParameter("internal", "from");
  return (
    <label class="toggle">
      <input
        type="checkbox"
        checked={internal === "true"}
        onChange={(event) => setInternal(event.currentTarget.checked ? "true" : "")}
      />
      Show internal{hidden > 0 && ` (${count(hidden)})`}
    </label>
  );
}
