package io.lockstep.charts;

import java.util.List;

/** A time axis from 0 to {@code seconds}, divided into bins of equal length. */
public record BinnedTimeAxis(double seconds, double binSeconds, List<ShadedBand> bands) {
    /** Returns a chart of lanes on this time axis. */
    public LaneChart lanes(String label, List<LaneChart.Lane> lanes) {
        return new LaneChart(label, Axis.linear("s").within(0, seconds), bands, lanes);
    }
}
