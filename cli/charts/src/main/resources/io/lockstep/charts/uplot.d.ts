// The types of uplot.js, which ChartAssets takes from uPlot's WebJar.
import uPlot from 'uplot';
export default uPlot;
