// The server sends htm's build of Preact as preact.js.
export { html, render } from 'htm/preact';
export { useEffect, useMemo, useRef, useState } from 'preact/hooks';
