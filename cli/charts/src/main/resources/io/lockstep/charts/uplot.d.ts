// The types of uplot.js, which ChartFiles takes from uPlot's WebJar.
import uPlot from 'uplot';
export default uPlot;
