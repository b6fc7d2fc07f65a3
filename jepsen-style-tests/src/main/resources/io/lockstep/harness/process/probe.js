// HeadlessBrowser appends this module to a page. It lists the charts that show data, and logs what is wrong.

/** Axes, labels and bands are grey or faint, so only a series has pixels of a strong colour. */
function hasSeries(canvas) {
  const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
  for (let i = 0; i < data.length; i += 4) {
    if (data[i + 3] > 100 && Math.abs(data[i] - data[i + 2]) > 50) return true;
  }
  return false;
}

const drawn = [...document.querySelectorAll('.chart-plot')]
  .filter((plot) => plot.querySelector('.bar')?.offsetWidth > 0 || hasSeries(plot.querySelector('canvas')))
  .map((plot) => encodeURIComponent(plot.getAttribute('aria-label')));
document.body.dataset.drawn = drawn.join(' ');

const { scrollWidth, clientWidth } = document.documentElement;
if (scrollWidth > clientWidth) console.error(`the page is ${scrollWidth} pixels wide, the window ${clientWidth}`);
