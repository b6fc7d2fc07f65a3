package io.lockstep.lab.chart;

import java.util.List;

/**
 * One strip of a time chart, with its own title and y axis. All panels share the time axis.
 *
 * @param note the text below the title, or empty
 */
public record Panel(String title, String note, Scale y, double height, List<Mark> marks) {
    public Panel {
        marks = List.copyOf(marks);
    }
}
