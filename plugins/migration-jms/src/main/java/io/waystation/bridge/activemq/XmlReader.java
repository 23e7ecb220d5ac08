package io.waystation.bridge.activemq;

import io.waystation.spi.text.Text;

import org.xml.sax.Attributes;
import org.xml.sax.Locator;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.ext.DefaultHandler2;
import org.xml.sax.helpers.LocatorImpl;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;

/** Builds the elements of one XML file. It loads no schema, entity or other file. */
final class XmlReader extends DefaultHandler2 {
    private static final int ELEMENTS_MAX = 20_000;
    private static final int DEPTH_MAX = 50;

    private final String file;
    private final Deque<Element> open = new ArrayDeque<>();
    private Locator locator = new LocatorImpl();
    private int elements;

    /** The parser tells where an event ends, so a tag begins where the previous event has ended. */
    private int previousLine;

    private XmlReader(String file) {
        this.file = file;
        open.push(new Element(file, 0, "", Map.of()));
    }

    /**
     * Returns the root element.
     *
     * @throws ManagementException INVALID with the line and the cause
     */
    static Element read(String file, byte[] content) {
        XmlReader handler = new XmlReader(file);
        try {
            SAXParserFactory factory = SAXParserFactory.newDefaultNSInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            SAXParser parser = factory.newSAXParser();
            parser.setProperty("http://xml.org/sax/properties/lexical-handler", handler);
            parser.setProperty("http://apache.org/xml/properties/locale", Locale.ROOT);
            parser.parse(new ByteArrayInputStream(content), handler);
            return handler.open.getFirst().children.getFirst();
        } catch (SAXException | IOException e) {
            int line = e instanceof SAXParseException at ? at.getLineNumber() : 1;
            // An entity's name may be the part of a password that follows an ampersand.
            String cause = String.valueOf(e.getMessage()).replaceAll("entity \"[^\"]*\"", "entity");
            throw GivenFiles.invalid(
                    file,
                    Math.max(line, 1),
                    Text.of("ACTIVEMQ_XML", "The XML cannot be read: {0}", cause));
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void setDocumentLocator(Locator given) {
        locator = given;
    }

    @Override
    public void startElement(String uri, String name, String qualified, Attributes given)
            throws SAXException {
        if (++elements > ELEMENTS_MAX || open.size() > DEPTH_MAX) {
            throw new SAXParseException(
                    "It has over %d elements or %d levels.".formatted(ELEMENTS_MAX, DEPTH_MAX),
                    locator);
        }
        Map<String, String> attributes = new HashMap<>();
        for (int i = 0; i < given.getLength(); i++) {
            attributes.put(given.getLocalName(i), given.getValue(i));
        }
        int line = elements == 1 ? locator.getLineNumber() : previousLine;
        Element element = new Element(file, line, name, attributes);
        open.getFirst().children.add(element);
        open.push(element);
        previousLine = locator.getLineNumber();
    }

    @Override
    public void endElement(String uri, String name, String qualified) {
        open.pop();
        previousLine = locator.getLineNumber();
    }

    @Override
    public void characters(char[] text, int start, int length) {
        open.getFirst().content.append(text, start, length);
        previousLine = locator.getLineNumber();
    }

    @Override
    public void comment(char[] text, int start, int length) {
        previousLine = locator.getLineNumber();
    }
}
