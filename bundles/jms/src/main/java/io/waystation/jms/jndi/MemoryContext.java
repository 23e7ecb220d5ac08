package io.waystation.jms.jndi;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Hashtable;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

import javax.naming.Binding;
import javax.naming.CompositeName;
import javax.naming.Context;
import javax.naming.ContextNotEmptyException;
import javax.naming.Name;
import javax.naming.NameAlreadyBoundException;
import javax.naming.NameClassPair;
import javax.naming.NameNotFoundException;
import javax.naming.NameParser;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.NotContextException;
import javax.naming.OperationNotSupportedException;

/**
 * A JNDI context over a map of full names; a subcontext is a name prefix. Bindings last as long as
 * the initial context. Thread-safe.
 */
@SuppressWarnings({"JdkObsolete", "BanJNDI"}) // The JNDI lookups in this class are safe, because
// they only read an in-memory map.
public final class MemoryContext implements Context {

    private final Hashtable<Object, Object> environment;
    private final NavigableMap<String, Object> bindings;
    private final Function<String, Optional<Object>> dynamic;

    /** The name prefix of this subcontext, which ends with a slash; empty for the root context. */
    private final String prefix;

    /**
     * Creates a root context.
     *
     * @param dynamic resolves names that are not bound
     */
    public MemoryContext(
            Map<?, ?> environment,
            Map<String, Object> bindings,
            Function<String, Optional<Object>> dynamic) {
        this(environment, new ConcurrentSkipListMap<>(bindings), dynamic, "");
    }

    private MemoryContext(
            Map<?, ?> environment,
            NavigableMap<String, Object> bindings,
            Function<String, Optional<Object>> dynamic,
            String prefix) {
        this.environment = new Hashtable<>(environment);
        this.bindings = bindings;
        this.dynamic = dynamic;
        this.prefix = prefix;
    }

    private MemoryContext subcontext(String name) {
        return new MemoryContext(
                environment, bindings, dynamic, name.isEmpty() ? prefix : prefix + name + '/');
    }

    private Set<String> descendants() {
        return bindings.subMap(prefix, prefix + Character.MAX_VALUE).keySet();
    }

    @Override
    public Object lookup(String name) throws NamingException {
        Object bound = bindings.get(prefix + name);
        if (bound != null) {
            return bound;
        }
        MemoryContext subcontext = subcontext(name);
        if (name.isEmpty() || !subcontext.descendants().isEmpty()) {
            return subcontext;
        }
        return dynamic.apply(prefix + name)
                .orElseThrow(() ->
                        new NameNotFoundException(
                                prefix
                                        + name
                                        + " is not bound; the bound names are "
                                        + bindings.keySet()));
    }

    @Override
    public Object lookup(Name name) throws NamingException {
        return lookup(name.toString());
    }

    @Override
    public Object lookupLink(String name) throws NamingException {
        return lookup(name);
    }

    @Override
    public Object lookupLink(Name name) throws NamingException {
        return lookup(name);
    }

    @Override
    public void bind(String name, Object object) throws NamingException {
        if (bindings.putIfAbsent(prefix + name, object) != null) {
            throw new NameAlreadyBoundException(prefix + name);
        }
    }

    @Override
    public void bind(Name name, Object object) throws NamingException {
        bind(name.toString(), object);
    }

    @Override
    public void rebind(String name, Object object) {
        bindings.put(prefix + name, object);
    }

    @Override
    public void rebind(Name name, Object object) {
        bindings.put(prefix + name, object);
    }

    @Override
    public void unbind(String name) {
        bindings.remove(prefix + name);
    }

    @Override
    public void unbind(Name name) {
        bindings.remove(prefix + name);
    }

    @Override
    public void rename(String from, String to) throws NamingException {
        Object bound = lookup(from);
        if (bound instanceof MemoryContext) {
            throw new OperationNotSupportedException("A subcontext cannot be renamed");
        }
        bind(to, bound);
        unbind(from);
    }

    @Override
    public void rename(Name from, Name to) throws NamingException {
        rename(from.toString(), to.toString());
    }

    @Override
    public NamingEnumeration<NameClassPair> list(String name) throws NamingException {
        return new Listing<>(children(name));
    }

    @Override
    public NamingEnumeration<NameClassPair> list(Name name) throws NamingException {
        return list(name.toString());
    }

    @Override
    public NamingEnumeration<Binding> listBindings(String name) throws NamingException {
        return new Listing<>(children(name));
    }

    @Override
    public NamingEnumeration<Binding> listBindings(Name name) throws NamingException {
        return listBindings(name.toString());
    }

    private Collection<Binding> children(String name) throws NamingException {
        if (!(lookup(name) instanceof MemoryContext)) {
            throw new NotContextException(prefix + name);
        }
        MemoryContext parent = subcontext(name);
        Map<String, Binding> children = new TreeMap<>();
        for (String descendant : parent.descendants()) {
            String child = descendant.substring(parent.prefix.length()).split("/", 2)[0];
            children.put(child, new Binding(child, parent.lookup(child)));
        }
        return children.values();
    }

    @Override
    public Context createSubcontext(String name) throws NamingException {
        Context created = subcontext(name);
        bind(name, created);
        return created;
    }

    @Override
    public Context createSubcontext(Name name) throws NamingException {
        return createSubcontext(name.toString());
    }

    @Override
    public void destroySubcontext(String name) throws NamingException {
        if (!subcontext(name).descendants().isEmpty()) {
            throw new ContextNotEmptyException(prefix + name);
        }
        unbind(name);
    }

    @Override
    public void destroySubcontext(Name name) throws NamingException {
        destroySubcontext(name.toString());
    }

    @Override
    public NameParser getNameParser(String name) {
        return CompositeName::new;
    }

    @Override
    public NameParser getNameParser(Name name) {
        return CompositeName::new;
    }

    @Override
    public String composeName(String name, String parent) throws NamingException {
        return composeName(new CompositeName(name), new CompositeName(parent)).toString();
    }

    @Override
    public Name composeName(Name name, Name parent) throws NamingException {
        return ((Name) parent.clone()).addAll(name);
    }

    @Override
    public @Nullable Object addToEnvironment(String key, Object value) {
        return environment.put(key, value);
    }

    @Override
    public @Nullable Object removeFromEnvironment(String key) {
        return environment.remove(key);
    }

    @Override
    public Hashtable<?, ?> getEnvironment() {
        return new Hashtable<>(environment);
    }

    @Override
    public String getNameInNamespace() {
        return prefix.isEmpty() ? "" : prefix.substring(0, prefix.length() - 1);
    }

    @Override
    public void close() {}

    private static final class Listing<T> implements NamingEnumeration<T> {
        private final Iterator<? extends T> elements;

        Listing(Collection<? extends T> elements) {
            this.elements = elements.iterator();
        }

        @Override
        public boolean hasMore() {
            return elements.hasNext();
        }

        @Override
        public boolean hasMoreElements() {
            return elements.hasNext();
        }

        @Override
        public T next() {
            return elements.next();
        }

        @Override
        public T nextElement() {
            return elements.next();
        }

        @Override
        public void close() {}
    }
}
