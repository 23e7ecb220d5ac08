/** A chart, drawn by uPlot in the colours of the page. The server calls show(). */
customElements.define('waystation-chart', class extends HTMLElement {
  static COLOURS = ['#3b82f6', '#f28e2b', '#14a38b', '#e15759', '#9467bd', '#8a9a2b', '#d96bb0', '#8c6d5a'];
  static DAY_S = 86_400;

  connectedCallback() {
    const redraw = () => this.plot?.redraw(false);
    this.gone = new AbortController();
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw, {signal: this.gone.signal});
    this.addEventListener('mousedown', () => this.isDragged = true, {signal: this.gone.signal, capture: true});
    this.coloured = new MutationObserver(redraw);
    this.coloured.observe(document.documentElement, {attributes: true});
    this.sized = new ResizeObserver(() => this.plot?.setSize(this.size()));
    this.sized.observe(this);
  }

  disconnectedCallback() {
    this.gone.abort();
    this.coloured.disconnect();
    this.sized.disconnect();
    this.plot?.destroy();
    this.plot = undefined;
  }

  /** Each line is {of, values}, with a value or null for each step of the time from fromMs to toMs. */
  show({fromMs, toMs, stepMs, lines}, language, marks) {
    this.times = [fromMs / 1000, toMs / 1000];
    const steps = Array.from({length: (toMs - fromMs) / stepMs}, (_, step) => (fromMs + step * stepMs) / 1000);
    const data = [steps, ...lines.map(line => line.values)];
    const look = JSON.stringify([language, stepMs, lines.map(line => line.of)]);
    if (this.plot && this.look === look) {
      this.plot.setData(data);
    } else {
      this.look = look;
      this.plot?.destroy();
      this.plot = new uPlot(this.options(lines, language), data, this);
    }
    this.tellNewest();
    this.mark(marks.filter(mark => mark.atMs <= toMs), fromMs, toMs);
  }

  /** Draws a vertical line for each change of master or primary site, and explains the kinds of lines below the chart. */
  mark(marks, fromMs, toMs) {
    this.querySelectorAll('.chart-mark, .chart-key').forEach(old => old.remove());
    const key = Object.assign(document.createElement('div'), {className: 'chart-key'});
    for (const {atMs, kind, name, text} of marks) {
      const line = Object.assign(document.createElement('div'), {className: `chart-mark ${kind}`, title: text});
      line.style.left = `${100 * (atMs - fromMs) / (toMs - fromMs)}%`;
      this.plot.over.append(line);
      if (!key.querySelector(`.${kind}`)) {
        key.append(Object.assign(document.createElement('span'), {className: kind, textContent: name}));
      }
    }
    this.append(key);
  }

  /** Asks the server for the selected range. The other charts mirror the selection, and only clear it. */
  zoom(plot) {
    const {left, width} = plot.select;
    if (width > 0 && this.isDragged) {
      const [fromMs, toMs] = [left, left + width].map(x => Math.round(plot.posToVal(x, 'x') * 1000));
      this.dispatchEvent(new CustomEvent('zoom', {bubbles: true, detail: {fromMs, toMs}}));
    }
    this.isDragged = false;
    plot.setSelect({left: 0, width: 0, top: 0, height: 0}, false);
  }

  /** Beside the names of the lines, while nobody points at another time. */
  tellNewest() {
    this.plot?.setLegend({idx: this.plot.data[0].length - 1});
  }

  /** Of the line with that number, the first of which is 1. */
  colour(line) {
    return this.constructor.COLOURS[(line - 1) % this.constructor.COLOURS.length];
  }

  size() {
    return {width: this.clientWidth, height: parseInt(getComputedStyle(this).getPropertyValue('--plot-height'))};
  }

  options(lines, language) {
    const number = new Intl.NumberFormat(language, {notation: 'compact', maximumSignificantDigits: 3});
    const value = (plot, it) => it == null ? '–' : number.format(it);
    const isLong = this.times[1] - this.times[0] > this.constructor.DAY_S;
    const day = {month: 'short', day: 'numeric'};
    const clock = {hour: '2-digit', minute: '2-digit', hourCycle: 'h23'};
    const short = new Intl.DateTimeFormat(language, isLong ? day : clock);
    const full = new Intl.DateTimeFormat(language, {...day, ...clock});
    const colours = {
      stroke: () => getComputedStyle(this).color,
      grid: {stroke: () => getComputedStyle(this).outlineColor, width: 1},
      ticks: {show: false},
      font: `11px ${getComputedStyle(this).fontFamily}`,
    };
    return {
      ...this.size(),
      padding: [10, 14, 0, 0],
      cursor: {sync: {key: 'waystation'}, drag: {x: true, y: false, setScale: false, dist: 8}},
      legend: {markers: {width: 0, fill: (plot, i) => this.colour(i)}},
      hooks: {setCursor: [plot => plot.cursor.left < 0 && this.tellNewest()], setSelect: [plot => this.zoom(plot)]},
      scales: {
        x: {range: () => this.times},
        y: {range: (plot, least, most) => [0, most > 0 ? most * 1.1 : 1]},
      },
      axes: [
        {...colours, size: 24, space: (plot, axis, from, to, width) => Math.max(34, 59 * width / (to - from)), values: (plot, times) => times.map(time => short.format(time * 1000))},
        {...colours, size: 44, space: 28, values: (plot, values) => values.map(it => value(plot, it))},
      ],
      series: [
        {label: '', value: (plot, time) => time == null ? '' : full.format(time * 1000)},
        ...lines.map((line, i) => ({
          label: line.of,
          stroke: this.colour(i + 1),
          width: 1.5,
          fill: this.colour(i + 1) + '14',
          points: {show: false},
          value,
        })),
      ],
    };
  }
});
