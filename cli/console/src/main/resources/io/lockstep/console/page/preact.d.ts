// The server sends htm's build of Preact as preact.js.
// The types are those of Preact 10, which that build contains. Preact's own WebJar 10.28.0 has CVE-2026-22028, so it is not used.
export { html, render } from 'htm/preact';
export { useEffect, useMemo, useRef, useState } from 'preact/hooks';
