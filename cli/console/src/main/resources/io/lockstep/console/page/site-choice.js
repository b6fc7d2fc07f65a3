import { address } from './parts.js';
import { html } from './preact.js';

/**
 * Links to the same view at each site.
 * @param {{name: string, view: View}} props
 */
export const SiteChoice = ({ name, view }) =>
  view.picture.sites.length > 1 && html`
    <nav class="segments" aria-label="Site">
      ${view.picture.sites.map((site) => html`
        <a href=${address(name, { ...Object.fromEntries(view.params), site: site.id })} aria-current=${site === view.site}>Site ${site.name}</a>`)}
    </nav>`;
