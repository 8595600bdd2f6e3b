import { render } from "preact";
import { App } from "./app.tsx";
import "./console.css";

render(<App />, document.body);

// A browser may keep a page for its back button, and the user may have signed out by then.
// Streams are opened in layout effects, whose cleanup runs at once. Those of kept pages would
// otherwise use up the browser's six connections to the member.
addEventListener("pagehide", () => render(null, document.body));
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());
